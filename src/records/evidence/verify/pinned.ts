// What the auditor has from elsewhere, and trusts. None of it comes from the directory that is verified.
import { dirname } from 'node:path';
import { z } from 'zod';
import { readTextSync } from '../../../support/read-text.ts';
import { parseYaml } from '../../../support/yaml.ts';
import { EvidenceFacts, type People, resolveKeys } from '../format/facts.ts';
import type { PublicKey } from '../format/keys.ts';

export interface Pinned {
  /** Keys that may sign runs and the ledger. */
  readonly keys: readonly PublicKey[];
  /** People who may sign attestations; null if none were given. */
  readonly people: People | null;
  /** Their keys, as far as they are known, and further ones. */
  readonly persons: readonly PublicKey[];
  /** DER of the certificates of the time-stamp authority; null if none were given. */
  readonly timeAuthority: readonly Buffer[] | null;
  /** Files that should be artifacts of a run. */
  readonly artifacts: readonly string[];
  /** An earlier copy of ledger.sigstore.json that the auditor kept. */
  readonly earlierHead: string | null;
  /** Milliseconds since the epoch: until when drills are due. */
  readonly now: number;
}

const PeopleFile = z.looseObject({ people: EvidenceFacts.shape.people.unwrap() });

/** Reads the people of the auditor's copy of evidence.yml. @throws DrillError `usage` */
export function readPeople(file: string): Pick<Pinned, 'people' | 'persons'> {
  const facts = parseYaml(PeopleFile, readTextSync(file), {
    name: file,
    hint: 'The file that you pass with --people needs the top-level field `people`. Under `people`, list `operators`, `approvers` and `reviewers`, each person with `name` and `key`.',
  });
  const { people, keys } = resolveKeys(facts.people, dirname(file));
  return { people, persons: keys };
}
