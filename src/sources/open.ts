// Opens the store that a drill names in `from`, after its `fetch` command.
import { DrillError, reasonOf, usage } from '../support/errors.ts';
import { sweepPrivateFolders } from '../support/private-folder.ts';
import { runProgram } from '../support/program/command.ts';
import { currentSignal, step } from '../support/trace.ts';
import { typedCommand } from '../support/program/typed-command.ts';
import { orAborted } from '../support/abort.ts';
import { readKeys, withKeys } from './archives/keys.ts';
import { storeKindOf, type StoreSource } from './kinds.ts';
import type { Store } from './store.ts';
import { readToolEnvironment } from './tool.ts';

/**
 * @param options.base the drill file's directory, which relative paths start from
 * @throws DrillError `usage` if `fetch` fails, or the `env` file or a key can't be read; as `points` does, since some stores are asked at once
 */
export async function openStore(source: StoreSource, { base }: { readonly base: string }): Promise<Store> {
  await sweepPrivateFolders();
  if (source.fetch !== undefined) await fetchBackup(source.fetch, source.env, base);
  const keys = await readKeys(source, base);
  return withKeys(await storeKindOf(source).open(source, base, keys), keys);
}

/** Errors have the command's own reason and never the command itself, which may contain a password. */
async function fetchBackup(command: string, file: string | undefined, base: string): Promise<void> {
  const { env } = await readToolEnvironment(file, base);
  const { argv, env: line } = typedCommand(command);
  const options = { cwd: base, env: { ...env, ...line }, cancelSignal: currentSignal() };
  // What the shell has started may keep its output open for longer: it ends with the drill.
  const fetch = () => orAborted(currentSignal(), () => runProgram('sh', argv.slice(1), options));
  await step('run the `fetch` command', fetch).catch((error: unknown) => {
    currentSignal().throwIfAborted();
    if (!(error instanceof DrillError)) throw error;
    const reason = reasonOf(error).replace(/^sh: /, '');
    const hint =
      'Run the `fetch` command by hand in the directory of the drill file, and correct what makes it fail.';
    throw usage(`the \`fetch\` command failed: ${reason}`, hint);
  });
}
