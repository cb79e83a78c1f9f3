// Loads the fixtures of `seed:` into the running stacks.
import { existsSync } from 'node:fs';
import { resolvePath } from '../../sources/tool.ts';
import { usage } from '../../support/errors.ts';
import { step } from '../../support/trace.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import type { Session, Stacks } from '../deploy/session.ts';
import type { SeedStep } from '../../project/drill-file/job-fields.ts';
import { findService } from '../../project/mounts/lookup.ts';
import { RunningApp } from '../deploy/app/running-app.ts';
import { planFiles } from './seed-files.ts';
import { planScript } from './seed-script.ts';
import { planSql } from './seed-sql.ts';

export type Seed = (session: Session) => Promise<unknown>;

/** @param base directory of the drill file @throws DrillError `usage` for a missing file, or a name that no stack has */
export function planSeed(steps: readonly SeedStep[], stacks: Stacks, base: string): Seed {
  const planned = steps.map((one, index) => planStep(one, `seed[${index + 1}]`, stacks, base));
  return async (session) => {
    for (const { name, load } of planned) await step(name, () => load(session));
  };
}

function planStep(
  one: SeedStep,
  where: string,
  stacks: Stacks,
  base: string,
): { readonly name: string; readonly load: Seed } {
  if ('files' in one) {
    const load = planFiles(findFixture(one.files, where, base), one.into, where, stacks);
    return { name: `copy ${one.files} into ${one.into}`, load };
  }
  const service = findRunning(one.in, where, stacks);
  if ('command' in one)
    return {
      name: `run ${where} in ${one.in}`,
      load: (session) => new RunningApp(session).run(one.in, one.command),
    };
  if ('run' in one) {
    const load = planScript(findFixture(one.run, where, base), one.arguments ?? [], service, where);
    return { name: `run ${one.run} in ${one.in}`, load };
  }
  const load = planSql(findFixture(one.sql, where, base), service, one.database);
  return { name: `load ${one.sql} into ${one.in}`, load };
}

function findFixture(name: string, where: string, base: string): string {
  const path = resolvePath(base, name);
  if (existsSync(path)) return path;
  throw usage(`${where}: ${name} does not exist`, 'Correct the path. Write it relative to the drill file.');
}

function findRunning(name: string, where: string, { stacks, leftOut }: Stacks): ServiceFacts {
  const service = findService(name, stacks, where);
  if (!leftOut.has(service.fullName)) return service;
  throw usage(
    `${where}: the service ${name} does not run in this drill, because it is listed under \`leave-out\``,
    'Remove the service from `leave-out` in the drill file.',
  );
}
