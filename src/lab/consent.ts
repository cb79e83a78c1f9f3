// The owner's consent to drills on an engine that is in use: from a variable, from a throwaway CI runner, or from an earlier answer.
import { mkdir, readFile } from 'node:fs/promises';
import { release } from 'node:os';
import { dirname, join } from 'node:path';
import { settingsDirectory } from '../support/settings-directory.ts';
import { writeAtomically } from '../support/write-file.ts';
import { isInSwarm } from './engine-use.ts';
import type { EngineInfo } from './engine/api.ts';
import { addressOfContext } from './engine/contexts.ts';

/** Holds the ids of engines, separated by commas or spaces. */
export const ALLOW_ENGINE = 'SWARM_DRILL_ALLOW_ENGINE';

/** Returns whether the owner allows drills on this engine; undefined if a person may still be asked. */
export async function findConsent(address: string, info: EngineInfo): Promise<boolean | undefined> {
  const allowed = process.env[ALLOW_ENGINE]?.match(/[^\s,]+/g) ?? [];
  if (allowed.some((id) => id === info.ID) || isOfHostedRunner(address, info)) return true;
  // An engine that was a laptop's or a spare machine's may since have joined production's swarm.
  if (isInSwarm(info)) return false;
  const answer = await readFile(answerFile(info), 'utf8').catch(() => undefined);
  return answer === undefined ? undefined : answer.trim() === 'yes';
}

/** GitHub discards its runner after the job. That says nothing about another machine's engine, which a deploy job may reach, also through a tunnel. */
const isOfHostedRunner = (address: string, { KernelVersion }: EngineInfo): boolean =>
  process.env['GITHUB_ACTIONS'] === 'true' &&
  process.env['RUNNER_ENVIRONMENT'] === 'github-hosted' &&
  (addressOfContext(address) ?? address).startsWith('unix:') &&
  KernelVersion === release();

/** Returns where the answer about this engine is kept. The engine chooses its id, so the id is escaped. */
export const answerFile = ({ ID }: EngineInfo): string =>
  join(settingsDirectory(), 'engines', `${encodeURIComponent(ID)}.txt`);

export async function rememberAnswer(info: EngineInfo, isAllowed: boolean): Promise<void> {
  await mkdir(dirname(answerFile(info)), { recursive: true });
  await writeAtomically(answerFile(info), isAllowed ? 'yes\n' : 'no\n');
}
