// Reads evidence.yml. A mistake in it is an error before anything starts, with its line.
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { projectFile } from '../../support/project.ts';
import { decodeText } from '../../support/decode-text.ts';
import { readBytes } from '../../support/read-text.ts';
import { sha256 } from '../../support/sha256.ts';
import { parseYaml } from '../../support/yaml.ts';
import { EvidenceFacts, resolveKeys } from './format/facts.ts';

export const FACTS_FILE = projectFile('evidence.yml');
const HINT = 'Correct the file at that line. docs/reference/evidence.md describes its fields.';

export type LoadedFacts = NonNullable<Awaited<ReturnType<typeof loadFacts>>>;

/** Returns the facts of `file`, or of evidence.yml in `directory` if there is one. @throws DrillError `usage` for a file that is missing or wrong */
export async function loadFacts(file: string | undefined, directory = process.cwd()) {
  const path = resolve(directory, file ?? FACTS_FILE);
  if (file === undefined && !existsSync(path)) return null;
  const name = file ?? FACTS_FILE;
  const bytes = await readBytes(path, name);
  const facts = parseFacts(decodeText(bytes, name), name);
  if (facts.people) facts.people = resolveKeys(facts.people, dirname(path)).people;
  return {
    /** Of the file's bytes. */
    sha256: sha256(bytes),
    /** Each person's key is its id. */
    facts,
  };
}

/** @param name of the file, for messages @throws DrillError `usage` with file, line, what was expected and what came */
export const parseFacts = (text: string, name: string): EvidenceFacts =>
  parseYaml(EvidenceFacts, text, { name, hint: HINT });
