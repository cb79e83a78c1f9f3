// Keeps the test values of a drill file out of production. A secret can't be changed while a service uses it.
import { listExternalValues } from '../../pipeline/deploy/externals.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { namedIn } from '../../pipeline/restore/swarm/file.ts';
import { withoutKnown } from '../../pipeline/restore/swarm/swarm-contents.ts';
import { listTestFiles } from '../../project/compose/test-files.ts';
import { yamlLine } from '../../support/yaml.ts';
import { listObjects } from '../../swarm-backup/engine/probe.ts';
import type { Machine } from '../machine/machine.ts';
import type { RestoreRequest } from './request.ts';
import { type Row, stop } from './row.ts';

/** @param manager of the swarm, if there is one already. A secret that exists there stays as it is */
export async function judgeTestValues(request: RestoreRequest, manager?: Machine): Promise<Row[]> {
  if (request.acceptsTestValues) return [];
  // A restore has test files only where the real ones are missing.
  const files = [...new Set(request.stacks.flatMap(listTestFiles))].map((name) =>
    stop(
      `file ${name}`,
      'is missing, and the drill file has only test values for it',
      "Put production's file at that path, which starts from the directory of the compose file.",
    ),
  );
  return [...files, ...(await judgeExternals(request, manager))];
}

async function judgeExternals(request: RestoreRequest, manager: Machine | undefined): Promise<Row[]> {
  const { drill, found, only } = request;
  // `validate` does not read the swarm file, which may have the secret.
  const isUnknown = namedIn(drill) !== undefined && !found.swarm;
  // `--only` creates no secret, and a Compose project with an external one is refused anyway.
  if (isUnknown || only || !orchestratorOf(request).storesSecrets) return [];
  const existing = manager && (await listObjects(manager.engine));
  return listExternalValues(
    withoutKnown(withoutKnown(request.stacks, found.swarm?.manifest.objects), existing),
  )
    .filter(({ kind, name }) => 'value' in (drill[`${kind}s`]?.[name] ?? {}))
    .map(({ kind, name }) =>
      stop(
        `${kind} "${name}"`,
        'is missing from the swarm, and the drill file has only a test value for it',
        `In the drill file, replace \`value:\` with the source of the production value: \`${yamlLine({ [`${kind}s`]: { [name]: { file: '<path>' } } })}\`. \`env:\` and \`command:\` work in place of \`file:\`.`,
      ),
    );
}
