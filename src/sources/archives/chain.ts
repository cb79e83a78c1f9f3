// Archives of `tar --listed-incremental`: each has only what changed since the one before, back to a full one.
import { causesOf, DrillError, finding } from '../../support/errors.ts';
import { commandLine } from '../../support/program/shell.ts';
import { UNPACK_CHAIN } from './tar.ts';

/** Also once `explainArchive` has put it into its own words. */
export const isIncremental = (error: unknown): error is DrillError =>
  error instanceof DrillError &&
  causesOf(error).some((one) => one instanceof DrillError && one.code === 'archive-incomplete');

export interface Chain {
  /** Names of the archives of the same job before it, the newest first. */
  readonly earlier: readonly string[];
  /** Lists one of them. */
  readonly list: (name: string) => Promise<unknown>;
  /** Where a shell of this machine finds them, in their order; undefined if it can't. */
  readonly local: { readonly directory: string; readonly pattern: string } | undefined;
}

/** Looks for the beginning of the chain before it says what to do: without it, nothing can be unpacked. */
export async function explainChain(error: DrillError, { earlier, list, local }: Chain): Promise<DrillError> {
  for (const [index, name] of earlier.entries()) {
    const refusal = await list(name).then(
      () => undefined,
      (cause: unknown) => cause,
    );
    if (isIncremental(refusal)) continue;
    if (refusal !== undefined) return error;
    return finding(
      `${error.message}; it is the last of ${index + 2} archives in a chain that begins with ${name}`,
      {
        code: error.code,
        hint: local ? adviseFor(local) : UNPACK_CHAIN,
      },
    );
  }
  return finding('is an incremental archive, but there is no earlier full archive', {
    code: 'archive-damaged',
    hint: 'Take a full backup now, because unchanged files cannot be restored without one. Make the backup job keep each full archive as long as an incremental archive depends on it.',
  });
}

function adviseFor({ directory, pattern }: NonNullable<Chain['local']>): string {
  const all = `${directory}/${pattern}`
    .split('*')
    .map((part) => (part === '' ? '' : commandLine([part])))
    .join('*');
  const command = `(mkdir -p unpacked && for one in ${all}; do tar --incremental -xpf "$one" -C unpacked || exit; done)`;
  return `swarm-drill cannot combine incremental archives by itself. Under \`from\` in the drill file, replace \`archives\` with \`directory: unpacked\`, and set \`fetch\` to this command, which unpacks the whole chain: \`${command}\``;
}
