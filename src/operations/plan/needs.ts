// What people need before they start a recovery. It names keys and secrets, and never has their values.
import { testFilesOf } from '../../project/compose/test-files.ts';
import type { MachineNeeds } from '../../drill/conditions.ts';
import { describeNode, isPinned } from '../../drill-kinds/backup-job/recovery/node-names.ts';
import { listExternalValues } from '../../pipeline/deploy/externals.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import type { Report } from '../../pipeline/report/schema.ts';
import { count } from '../../support/count.ts';
import { type Project, shownPath } from './project.ts';
import type { BackupStore } from './stores.ts';

export interface Need {
  readonly term: string;
  readonly text: string;
}

const list = (items: readonly string[]): string => [...new Set(items)].join(', ');

/** What the drill of the stored backup knows. */
interface OfStored {
  readonly stores: readonly BackupStore[];
  readonly machine: MachineNeeds | undefined;
  /** Its last report. */
  readonly last: Report | undefined;
}

export function listNeeds({ failures, stored }: Project, { stores, machine, last }: OfStored): Need[] {
  const ofJob = failures[0].job.read;
  const stacks = stored?.read.knownStacks ?? ofJob.stacks;
  const written = [stored?.read, ...failures.map(({ job }) => job.read)].flatMap(
    (one) => one?.drill.plan ?? [],
  );
  const lines = (field: 'contacts' | 'keys'): string =>
    [...new Set(written.flatMap((one) => one[field] ?? []))].join('; ');
  const forecast = last?.stored?.restoreForecast?.requirements ?? [];
  const withTestValues = testFilesOf(stacks).map(({ path }) => path);
  const needs = {
    Contacts: lines('contacts'),
    Backup: list(stores.map(({ title }) => title)),
    'Files that git lacks': list([...(machine?.files ?? []), ...withTestValues].map(shownPath)),
    Variables: list(machine?.variables ?? []),
    Secrets: list(listExternalValues(stacks).map(({ kind, name }) => `${kind} ${name}`)),
    'Keys are kept': lines('keys'),
    Images: list(stacks.flatMap(({ services }) => services.map(({ image }) => image)).filter(Boolean)),
    Machines: describeMachines(ofJob),
    'Also needed': forecast
      .filter(({ subject }) => subject !== 'engine' && !subject.startsWith('variable '))
      .map(({ subject, detail }) => `${subject}: ${detail}`)
      .join('; '),
  };
  return Object.entries(needs).flatMap(([term, text]) => (text === '' ? [] : { term, text }));
}

function describeMachines(read: ReadDrill): string {
  if (!orchestratorOf(read).hasNodes) return 'One machine with Docker and Compose.';
  const { managers, workers } = read.nodes.topology;
  const nodes = [count(managers, 'manager'), ...(workers > 0 ? [count(workers, 'worker')] : [])].join(
    ' and ',
  );
  const pinned = read.nodes.nodes.filter((node) => isPinned(node, read));
  const pins = pinned.map((node) => ` One is the ${describeNode(node, read)}.`).join('');
  const reach =
    read.nodes.nodes.length > 1 ? ' The manager on which you type needs ssh access to the others.' : '';
  return `${nodes}, with Docker and the disks that the services mount.${pins}${reach}`;
}
