// Reads a file of the drill's `env` in the dialect of the tool that reads it in production.
import {
  parseEnvFile,
  readEnvText,
  type Variables,
  withSecretsKnown,
} from '../../support/env-file/env-file.ts';
import { DrillError } from '../../support/errors.ts';
import { readDotenv } from './project/dotenv.ts';
import { basename, dirname } from 'node:path';

export interface VariablesFile {
  /** Absolute path on this machine. */
  readonly file: string;
  /** For messages. Default: `file`. */
  readonly name?: string;
  readonly isOfProject: boolean;
  /** The variables that its values may refer to. */
  readonly outer: NodeJS.ProcessEnv;
}

/** @throws DrillError `usage` that names file and line, never a value */
export async function readVariablesFile({
  file,
  name = file,
  isOfProject,
  outer,
}: VariablesFile): Promise<Variables> {
  const text = await readEnvText(file);
  const ofCompose =
    isOfProject && !ONLY_FOR_SHELL.test(text)
      ? await readDotenv(file, dirname(file), outer).catch(unlessRefused)
      : undefined;
  if (ofCompose) return ofCompose;
  const dialect = isWrittenByPlatform(name, text) ? 'literal' : 'shell';
  return withSecretsKnown(parseEnvFile(text, name, { dialect, outer }));
}

/** `set -a`, and the output of a command. Such a file is sourced before `docker compose up`. */
const ONLY_FOR_SHELL = /^\s*(?:set\s+[-+]|export\s+\w+="?\$\()/m;

/** A file that Compose refuses can only be one that a shell reads, and that dialect names the line of a mistake. */
function unlessRefused(error: unknown): undefined {
  if (error instanceof DrillError && error.code === 'command-failed') return undefined;
  throw error;
}

/** Portainer and Dokploy pass their values to `docker stack deploy` without a shell, and write them to a file unescaped. */
const isWrittenByPlatform = (name: string, text: string): boolean =>
  basename(name) === 'stack.env' || /^DOCKER_CONFIG=["']?\/root\/\.docker/m.test(text);
