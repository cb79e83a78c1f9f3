// Makes the recovery plan of the project in /mnt/shop, and types its commands on a machine.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { MAIN } from '../../support/program.ts';
import { codeByHeading } from '../../support/report/plan.ts';
import type { Hoster, NewMachine } from './machines.ts';

export const JOB = `set -e; now=$(date +%F-%H%M%S)
pg_dump -h db -U shop -f /out/new shop; tar -C /media -cf /out/uploads-$now.tar .; mv /out/new /out/shop-$now.sql`;

/** In place of "Set up the machine", which needs a network. Images are loaded from files. */
export const SET_UP = `docker load --input /mnt/shop.tar; docker load --input /mnt/tools.tar
cp -r /mnt/shop /srv/shop; ln -s /mnt/restic /mnt/shop.tar /srv/`;

/** Runs all drills, which have to recover. @returns the plan as Markdown */
export async function drillAndPlan({ shared }: Hoster, ...options: string[]): Promise<string> {
  const [cwd, output, reports] = [join(shared, 'shop'), join(shared, 'plan.md'), join(shared, 'reports')];
  await execa(process.execPath, [MAIN, 'run', ...options, '--reports', reports], { cwd });
  await execa(process.execPath, [MAIN, 'export', reports, '--format', 'plan', '--output', output], { cwd });
  const plan = await readFile(output, 'utf8');
  if (process.env['SHOW']) console.error(plan);
  return plan;
}

/** Types the block of variables, these values, and then every command of the section. It confirms what a restore asks. @throws unless the checks pass */
export async function typeSection(
  { root }: NewMachine,
  plan: string,
  title: string,
  values: Record<string, string> = {},
): Promise<string> {
  const sections = codeByHeading(plan);
  const commands = sections.get(title) ?? [];
  if (commands.length === 0) throw new Error(`no commands below "${title}":\n${plan}`);
  const set = Object.entries(values).map(([name, value]) => `${name}='${value}'`);
  const confirm = 'npx() { command "$@" --yes; }';
  const said = await root.ok(
    ['cd /srv/shop', confirm, ...(sections.get('Before you start') ?? []), ...set, ...commands].join('\n'),
  );
  if (!said.includes('Passed: the services run')) throw new Error(`no checks below "${title}":\n${said}`);
  return said;
}
