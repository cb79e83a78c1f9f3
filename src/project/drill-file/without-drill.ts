// The file beside the drills that lists what a backup has and no drill needs to restore, each with the reason.
import { existsSync } from 'node:fs';
import { appendFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { StoreSource } from '../../sources/kinds.ts';
import { readText } from '../../support/read-text.ts';
import { parseYaml, yamlLine } from '../../support/yaml.ts';

export const WITHOUT_DRILL = 'without-drill.yml';

/** Projects that differ only by a tag have it after their path. */
export const keyOfProject = (pattern: string, source: StoreSource): string =>
  [pattern, ...tagsOf(source)].join(' ');

export const tagsOf = (source: StoreSource): readonly string[] => ('tags' in source && source.tags) || [];

/** Returns the reason for each path pattern. @throws DrillError `usage` */
export async function readWithoutDrill(base: string): Promise<Record<string, string>> {
  const name = join(base, WITHOUT_DRILL);
  if (!existsSync(name)) return {};
  const text = await readText(name);
  if (!/^[^#\s]/m.test(text)) return {};
  return parseYaml(z.record(z.string(), z.string()), text, {
    name,
    hint: 'This file lists the paths in your backup that you have chosen not to test. Write one line for each path, with no leading dash: `<path>: <reason>`.',
  });
}

/** Adds the lines that the file does not have yet. */
export async function addWithoutDrill(
  base: string,
  reasons: Readonly<Record<string, string>>,
): Promise<void> {
  if (Object.keys(reasons).length === 0) return;
  const known = await readWithoutDrill(base);
  const lines = Object.entries(reasons).flatMap(([key, why]) =>
    Object.hasOwn(known, key) ? [] : `${yamlLine({ [key]: why })}\n`,
  );
  if (lines.length === 0) return;
  await mkdir(base, { recursive: true });
  const file = join(base, WITHOUT_DRILL);
  const isOpen = existsSync(file) && !/(?:^|\n)$/.test(await readText(file));
  await appendFile(file, (isOpen ? '\n' : '') + lines.join(''));
}
