// Hashes the definition of a check. Evidence credits a check only with the faults that were detected under
// the same hash.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECK_RULES } from '../model/check-kinds.ts';
import type { Check } from '../model/check.ts';
import { keyedDigest } from '../support/keyed-digest.ts';
import { sha256 } from '../support/sha256.ts';
import { hasStoredData } from './current-run.ts';

/**
 * Returns the SHA-256 of a check's `observe` function, its kind or name, and the source files of its rule. A
 * user's check has no rule files, so `covers` and `doesNotProve` count instead. Only the commit of the run
 * identifies the code that such a check calls.
 */
export function hashDefinition(check: Check): string {
  const { name, kind, required, doesNotProve, covers, aspect, mustDiffer } = check;
  const text = check.observe.toString() + (check.source ?? '');
  const rule = ruleOf(check);
  if (rule) return sha256(JSON.stringify([kind, codeOf(text), hashRule(rule)]));
  const turned = mustDiffer ? ['must differ'] : [];
  if (Array.isArray(check.ruleFiles))
    return sha256(JSON.stringify([name, required, codeOf(text), hashRule(check.ruleFiles), ...turned]));
  // With production data, the report hides the drill's source because it may contain a password. A plain hash
  // would confirm a guess.
  const digest = hasStoredData() ? keyedDigest : sha256;
  return digest(JSON.stringify([name, required, doesNotProve, covers, aspect ?? null, text, ...turned]));
}

const RULES = new Map<unknown, readonly string[]>(Object.entries(CHECK_RULES));

/** Returns the source files of a built-in check's rule. Undefined for a user's check, whose `kind` may be anything. */
export const ruleOf = ({ kind, ruleFiles }: Check): readonly string[] | undefined =>
  typeof kind === 'string' ? (ruleFiles ?? RULES.get(kind)) : undefined;

const COMPILED = join(import.meta.dirname, '..');
const hashes = new Map<string, string>();

function hashRule(paths: readonly string[]): string {
  const hash = hashes.get(paths.join()) ?? hashFiles(paths, COMPILED);
  hashes.set(paths.join(), hash);
  return hash;
}

/**
 * A folder stands for its own files, without its wording.
 * @param paths of sources, and of folders with a slash at their end
 * @param compiled where they are compiled
 */
export function hashFiles(paths: readonly string[], compiled: string): string {
  const files = paths.flatMap((path) =>
    path.endsWith('/')
      ? readdirSync(join(compiled, path))
          .filter((name) => /\.(?:js|py|sh)$/.test(name) && name !== 'wording.js')
          .sort()
          .map((name) => path + name)
      : path.replace(/\.ts$/, '.js'),
  );
  return sha256(files.map((file) => codeOf(readFileSync(join(compiled, file), 'utf8'))).join('\0'));
}

/** Strips what does not affect behaviour: imports, comments on their own lines, and whitespace. */
const codeOf = (text: string): string =>
  text
    .replaceAll(/^import\b[^;]*?from '[^']+';/gm, '')
    .replaceAll(/^\s*(?:\/\/.*|# .*|\/\*\*[^]*?\*\/)/gm, '')
    .replaceAll(/\s+/g, '');
