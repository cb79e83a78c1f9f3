// What a service is built from.
import { existsSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { readText } from '../../../support/read-text.ts';
import type { BuildFacts } from '../facts.ts';
import { interpolate } from '../interpolate.ts';
import { type Fields, textOf, textsOf } from '../raw.ts';

/** @param build as `docker compose config` prints it @returns undefined if this machine has not the files for it, such as those behind a URL */
export async function readBuild(build: Fields): Promise<BuildFacts | undefined> {
  const context = textOf(build.context);
  if (!isAbsolute(context) || !existsSync(context)) return undefined;
  const file = resolve(context, textOf(build.dockerfile) || 'Dockerfile');
  const dockerfile = textOf(build.dockerfile_inline) || (existsSync(file) ? await readText(file) : '');
  return dockerfile === ''
    ? undefined
    : { context, dockerfile, bases: basesOf(dockerfile, textsOf(build.args)) };
}

/** Returns the images that its stages begin with or copy from. @param given values of its arguments */
export function basesOf(dockerfile: string, given: Readonly<Record<string, string>>): string[] {
  const values = { ...given };
  const stages = new Set(['scratch']);
  const bases = new Set<string>();
  for (const line of dockerfile.replaceAll(/\\[ \t]*\n/g, ' ').split('\n')) {
    const [, name, usual] = /^\s*ARG\s+(\w+)=["']?([^\s"']*)/i.exec(line) ?? [];
    if (name !== undefined && usual !== undefined) values[name] ??= interpolate(usual, values).text;
    const [, written, stage] =
      /^\s*FROM\s+(?:--\S+\s+)*(\S+)(?:\s+AS\s+(\S+))?/i.exec(line) ??
      /^\s*COPY\s.*?--from=(\S+)/i.exec(line) ??
      [];
    const image = interpolate(written ?? '', values).text;
    // A number is that of a stage.
    if (!/^\d*$/.test(image) && !stages.has(image.toLowerCase())) bases.add(image);
    if (stage !== undefined) stages.add(stage.toLowerCase());
  }
  return [...bases];
}
