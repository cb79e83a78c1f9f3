// What evidence.yml requires of drills over time.
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { EvidenceFacts } from '../../../evidence/format/facts.ts';
import { projectFile } from '../../../../support/project.ts';
import { sha256 } from '../../../../support/sha256.ts';
import type { History } from '../../../history/history.ts';
import { counts } from '../../../history/past-run.ts';

/** The facts that history reads. */
export type Rules = Pick<
  EvidenceFacts,
  'system' | 'owner' | 'frequency' | 'pauses' | 'objectives-over-time' | 'retention'
>;

const FACTS_FILE = projectFile('evidence.yml');
/** How many of the newest runs are looked at for a plan with the same facts. */
const RECENT = 3;

/**
 * Returns what `file` requires, or evidence.yml of the project; nothing if there is none. A plan.json of a recent run has
 * the parsed facts with the hash of their file. If the file is still the same, they are taken from there: parsing and checking it takes
 * longer than everything else in `status`.
 * @throws DrillError `usage` for a file that is missing or wrong
 */
export async function loadRules(history: History, file: string | undefined): Promise<Rules> {
  const path = resolve(file ?? FACTS_FILE);
  if (file === undefined && !existsSync(path)) return {};
  const recorded = readRecorded(history, path);
  if (recorded) return recorded;
  const { loadFacts } = await import('../../../evidence/load-facts.ts');
  return (await loadFacts(file))?.facts ?? {};
}

function readRecorded(history: History, path: string): Rules | undefined {
  for (const { directory } of history.runs().filter(counts).take(RECENT))
    try {
      const text = readFileSync(join(history.reports, directory, 'plan.json'), 'utf8');
      const plan = JSON.parse(text) as { readonly factsSha256: string | null; readonly facts: Rules | null };
      if (plan.facts && plan.factsSha256 === sha256(readFileSync(path))) return plan.facts;
    } catch {
      // One of the two is gone, or damaged.
    }
  return undefined;
}
