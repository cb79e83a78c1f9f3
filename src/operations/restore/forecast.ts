// Runs the restore's planner for an empty machine and a fresh clone, so that a drill or `validate` can tell whether `restore` would work.
import { readOf } from '../../drill-kinds/stored-backup/stored-drill.ts';
import type { Drill } from '../../drill/plan.ts';
import type { ForecastRow, RestoreForecast } from '../../model/restore-forecast.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { namedIn } from '../../pipeline/restore/swarm/file.ts';
import { ownWordsOf } from '../../project/compose/own-words.ts';
import type { FoundBackup } from '../../restorer/found-backup.ts';
import { findGaps } from '../../restorer/plan/gaps.ts';
import { forecastImages } from '../../restorer/plan/images.ts';
import { type RestoreRequest, requestOf } from '../../restorer/plan/request.ts';
import { judgeRequest } from '../../restorer/plan/judge-request.ts';
import { listPlaces } from '../../restorer/plan/places.ts';
import { listRequirements } from '../../restorer/plan/requirements.ts';
import { SIDECARS, startedServices } from '../../restorer/plan/services.ts';
import { DRILL_VARIABLES } from '../../restorer/plan/variables.ts';
import { hintOf, reasonOf } from '../../support/errors.ts';
import { requireRestorable } from './find-request.ts';

/** Never throws, because it must not change a verdict. An error of the planner would stop `restore` too, so it counts as a refusal. */
export async function forecastRestore(drill: Drill, found: FoundBackup): Promise<RestoreForecast> {
  try {
    return await forecastRequest(
      await requestOf(drill.name, requireRestorable(drill.name, readOf(drill)), found),
    );
  } catch (error) {
    const refusal = { subject: 'restore plan', detail: reasonOf(error), fix: hintOf(error) };
    return { refusals: [refusal], requirements: [], gaps: [], warnings: [] };
  }
}

async function forecastRequest(request: RestoreRequest): Promise<RestoreForecast> {
  const services = startedServices(request);
  const [rows, images, gaps] = await Promise.all([
    judgeRequest(request, listPlaces(request)),
    forecastImages(request, services),
    findGaps(request),
  ]);
  const inOwnWords = ownWordsOf(request.stacks);
  const record = ({ subject, detail, fix }: ForecastRow): ForecastRow => ({
    subject: inOwnWords(subject),
    detail,
    ...(fix !== undefined && { fix }),
  });
  return {
    refusals: [...rows, ...images.rows].filter(({ state }) => state === 'stop').map(record),
    requirements: [
      ...listRequirements(request, services),
      ...requiredOfEngine(request, images.pulled),
      ...requiredVariables(request),
    ].map(record),
    gaps: gaps.map(({ name, reason, fix, isDeclared }) => ({
      subject: name,
      detail: reason,
      fix,
      isDeclared,
    })),
    warnings: rows.filter(({ subject }) => [DRILL_VARIABLES, SIDECARS].includes(subject)).map(record),
  };
}

/** A fresh clone lacks the tokens that the drill's job has in its environment. */
function requiredVariables({ drill }: RestoreRequest): ForecastRow[] {
  const names = [
    ...drill.expect.flatMap((one) => ('http' in one ? Object.values(one.headers ?? {}) : [])),
    ...Object.values(drill.secrets ?? {}),
    ...Object.values(drill.configs ?? {}),
  ].flatMap((source) => (typeof source === 'object' && 'env' in source ? source.env : []));
  return [...new Set(names)].map((name) => ({
    subject: `variable ${name}`,
    detail: 'must be set where the command runs',
  }));
}

const requiredOfEngine = (request: RestoreRequest, pulled: readonly string[]): ForecastRow[] =>
  [
    ...(!orchestratorOf(request).hasNodes || namedIn(request.drill) ? [] : ['must be a swarm manager']),
    ...(request.stacks.some(({ backedUp }) => backedUp)
      ? ['must be on the machine that runs the command, because the compose files come from the backup']
      : []),
    ...(pulled.length > 0 ? [`must be able to pull ${pulled.join(', ')}`] : []),
  ].map((detail) => ({ subject: 'engine', detail }));
