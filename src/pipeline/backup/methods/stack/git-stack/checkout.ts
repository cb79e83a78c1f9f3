// The files of a commit where relative bind mounts expect them: in the directory that the stack was deployed from, on every node, as a
// checkout would put them.
import { posix } from 'node:path';
import type { Node } from '../../../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../../../lab/swarm/swarm.ts';
import { layoutFor } from './bind-sources.ts';
import { unpackOn } from './stack-files.ts';

export interface CheckoutOptions {
  /** Path of a tar of the commit's files. */
  readonly tar: string;
  /** Directory of the compose files in the repository: empty, or with a trailing slash. */
  readonly prefix: string;
  /** Directory on the nodes that the compose files belong in. */
  readonly directory: string;
}

type Staging = { readonly node: Node; readonly files: string };

/** Prints one line for each file that is there with other contents. A file that only one side has does not count. */
const COMPARE = `[ -e "$0" ] && [ -e "$1" ] || exit 0
LC_ALL=C diff -rq "$0" "$1" | grep -v '^Only in ' || true`;
/** Entry by entry: a directory that was there, such as /tmp, keeps its mode. In a loop: `find -exec` ignores that cp failed. */
const PLACE = `umask 022; mkdir -p "$1"; cd "$0"
for one in * .[!.]* ..?*; do if [ -e "$one" ] || [ -L "$one" ]; then cp -a "./$one" "$1/"; fi; done`;

/** The files, unpacked on every node but not yet in their place. Disposal removes what was unpacked. */
export class Checkout implements AsyncDisposable {
  readonly #options: CheckoutOptions;
  /** Where the files belong. */
  readonly #place: string;
  /** For each node, the directory with what belongs there. */
  readonly #stagings: readonly Staging[];
  readonly #unpacked: AsyncDisposableStack;

  private constructor(
    options: CheckoutOptions,
    stagings: readonly Staging[],
    unpacked: AsyncDisposableStack,
  ) {
    this.#options = options;
    this.#place = layoutFor(options.directory, options.prefix).to;
    this.#stagings = stagings;
    this.#unpacked = unpacked;
  }

  static async unpack(swarm: Swarm, options: CheckoutOptions): Promise<Checkout> {
    const { from } = layoutFor(options.directory, options.prefix);
    await using unpacked = new AsyncDisposableStack();
    const stagings: Staging[] = [];
    for (const node of swarm.nodes) {
      const { directory } = unpacked.use(await unpackOn(node, options.tar));
      stagings.push({ node, files: posix.join(directory, 'tree', from) });
    }
    return new Checkout(options, stagings, unpacked.move());
  }

  /**
   * Returns one sentence for each file on a node that has other contents than in the commit.
   * @param path a file or directory, relative to the compose files. Default: everything that belongs there.
   */
  async findOtherFiles(path?: string): Promise<string[]> {
    const lists = await Promise.all(
      this.#stagings.map(async (staging) => {
        const [ours, theirs] = this.#paths(staging, path);
        const lines = await staging.node.exec(['sh', '-euc', COMPARE, ours, theirs]);
        return lines
          .split('\n')
          .filter(Boolean)
          .map((line) => describeDifference(line, staging, theirs));
      }),
    );
    return lists.flat();
  }

  /** Returns one sentence for each path that is neither in the commit nor on a node. */
  async findMissing(paths: readonly string[]): Promise<string[]> {
    const lists = await Promise.all(
      paths.map(async (path) => {
        const found = await Promise.all(
          this.#stagings.map((staging) => exists(staging.node, this.#paths(staging, path))),
        );
        const place = posix.join(this.#options.directory, path);
        return found.includes(true) ? [] : [`${place} is neither in the commit nor on a node`];
      }),
    );
    return lists.flat();
  }

  /** Puts the files in place on every node. */
  async place(): Promise<void> {
    for (const { node, files } of this.#stagings) await node.exec(['sh', '-euc', PLACE, files, this.#place]);
  }

  /** Returns where the path is in the unpacked files, and where it belongs. */
  #paths({ files }: Staging, path: string | undefined): [unpacked: string, place: string] {
    const place = path === undefined ? this.#place : posix.join(this.#options.directory, path);
    return [posix.join(files, posix.relative(this.#place, place)), place];
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#unpacked.disposeAsync();
  }
}

/** Rewords `Files A and B differ`. Other lines of diff, e.g. about a directory in place of a file, are kept. @param place begins B */
function describeDifference(line: string, { node, files }: Staging, place: string): string {
  const at = line.lastIndexOf(` and ${place}`);
  return at > 0 && /^Files .* differ$/.test(line)
    ? `${line.slice(at + ' and '.length, -' differ'.length)} on ${node.name} differs from the file in the commit`
    : `${node.name}: ${line.replaceAll(files, 'commit:')}`;
}

const exists = async (node: Node, paths: readonly string[]): Promise<boolean> =>
  (await node.exec(['sh', '-c', 'for one; do [ ! -e "$one" ] || echo yes; done', 'sh', ...paths])) !== '';
