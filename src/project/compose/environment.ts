// The environment of a service: from its env files, its own fields, and the shell that deploys it.
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { reasonOf } from '../../support/errors.ts';
import { readEnvFile } from '../../support/env-file/env-file.ts';
import { hereOf } from './facts.ts';
import type { ComposeFile } from './load-compose-files.ts';
import { fieldsOf, listOf, pairsOf, textOf } from './raw.ts';

/** @param name of the service */
export async function readEnvironment(
  name: string,
  file: ComposeFile,
): Promise<Readonly<Record<string, string>>> {
  const { env, notes } = file;
  const position = file.positionOf(['services', name, 'env_file']);
  const values: Record<string, string> = {};
  for (const path of envFilesOf(name, file)) {
    const read = await readEnvFile(hereOf(file, path), { dialect: 'docker', outer: env }).catch(
      (error: unknown) => {
        notes.refused(
          `env_file: ${reasonOf(error)}`,
          position,
          existsSync(path) ? {} : { missingFile: path },
        );
        return {};
      },
    );
    Object.assign(values, read);
  }
  const { environment } = fieldsOf(fieldsOf(file.content.services)[name]);
  const own = Object.entries(pairsOf(environment));
  for (const [key, value] of own) {
    if (value !== null) continue;
    const line = listOf(environment).findIndex((entry) => textOf(entry) === key);
    const at = file.positionOf(['services', name, 'environment', line < 0 ? key : line]);
    if (/^\w+$/.test(key)) notes.variable(key, Object.hasOwn(env, key), at);
    else notes.surprise(`service ${name}: the environment entry ${key} sets nothing: write NAME=value`, at);
  }
  return { ...values, ...fill(own, env) };
}

/** Returns absolute paths. */
export function envFilesOf(name: string, { content, folder }: ComposeFile): string[] {
  const files = [fieldsOf(fieldsOf(content.services)[name]).env_file].flat().map(textOf);
  return files.filter(Boolean).map((path) => resolve(folder, path));
}

/** The shell also fills in empty values. A variable without any value is dropped. */
const fill = (
  pairs: readonly (readonly [string, string | null])[],
  env: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> =>
  Object.fromEntries(
    pairs.flatMap(([name, value]) => {
      const filled = value || (Object.hasOwn(env, name) ? env[name] : value);
      return typeof filled === 'string' ? [[name, filled]] : [];
    }),
  );
