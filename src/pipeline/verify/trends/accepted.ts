// `drills/shop.accepted.json`: changes that somebody has explained, next to the drill that found them, to be committed like it.
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { z } from 'zod';
import { Accepted } from '../../../model/contents.ts';
import { besideDrill } from '../../../support/beside-drill.ts';
import { parseFile } from '../../../support/parse-file.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { DEFAULT_REPORTS, programFrom } from '../../../support/project.ts';
import { decodeText } from '../../../support/decode-text.ts';
import { writeAtomically } from '../../../support/write-file.ts';

const File = z.object({ accepted: z.literal(1), changes: z.array(Accepted) });

/** @param drillFile `drills/shop.drill.yml` */
export const acceptedFile = (drillFile: string): string => besideDrill(drillFile, 'accepted.json');

/** @throws DrillError `usage` for a file that is damaged, such as by a merge: what it accepted would turn red again */
export async function readAccepted(drillFile: string): Promise<readonly Accepted[]> {
  const file = acceptedFile(drillFile);
  const bytes = await readFile(file).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  });
  return bytes === undefined
    ? []
    : parseFile(file, () => File.parse(JSON.parse(decodeText(bytes, file))).changes);
}

export async function writeAccepted(drillFile: string, changes: readonly Accepted[]): Promise<void> {
  const text = JSON.stringify({ accepted: 1, changes }, undefined, 2);
  await writeAtomically(acceptedFile(drillFile), `${text}\n`);
}

/** `*` stands for any text. */
export const matchesPattern = (pattern: string, name: string): boolean =>
  new RegExp(
    `^${pattern
      .split('*')
      .map((text) => RegExp.escape(text))
      .join('.*')}$`,
    's',
  ).test(name);

/** Returns the command that accepts what a drill has found. @param reports the directory of all runs */
export function acceptCommand(drill: string, thing: string, reports = DEFAULT_REPORTS): string {
  const options = resolve(reports) === resolve(DEFAULT_REPORTS) ? [] : [`--reports=${reports}`];
  return `${programFrom(process.cwd())} accept ${commandLine([drill, thing, ...options])} --because "<reason>"`;
}
