// Finds for each path of a listing the claim that covers it. It compares one name at a time, so a million paths take seconds.
import { posix } from 'node:path';
import { matches, partsOf } from '../../../sources/find.ts';
import type { Claim } from '../../../project/drill-file/claims.ts';

export interface Coverage {
  /** It matches the path or a directory above it. A drill's claim wins over an exclusion, and an inner one over an outer one. */
  readonly claim: Claim | undefined;
  /** The outermost path that this claim matches. Without a claim: the outermost directory in which no claim matches anything. */
  readonly top: string | undefined;
}

interface State extends Coverage {
  /** The claims that match so far, and have more parts. */
  readonly open: readonly { readonly claim: Claim; readonly rest: readonly string[] }[];
}

export class ClaimTree {
  readonly #directories = new Map<string, State>();

  constructor(claims: readonly Claim[]) {
    const all = claims.map((claim) => ({ claim, rest: partsOf(claim.pattern) }));
    const claim = best(all.filter(({ rest }) => rest.length === 0));
    this.#directories.set('/', { claim, top: claim && '/', open: all.filter(({ rest }) => rest.length > 0) });
  }

  /** A pattern that goes on inside of a file claims that archive. */
  ofFile(path: string): Coverage {
    const above = this.#ofDirectory(posix.dirname(path));
    const claim = best(step(above.open, posix.basename(path)));
    return claim ? { claim, top: path } : above;
  }

  #ofDirectory(path: string): State {
    const known = this.#directories.get(path);
    if (known) return known;
    const above = this.#ofDirectory(posix.dirname(path));
    const matching = step(above.open, posix.basename(path));
    const open = matching.filter(({ rest }) => rest.length > 0);
    const claim = best(matching.filter(({ rest }) => rest.length === 0));
    const top = claim ? path : (above.top ?? (open.length === 0 ? path : undefined));
    const state =
      above.open.length === 0 && above.top !== undefined ? above : { claim: claim ?? above.claim, top, open };
    this.#directories.set(path, state);
    return state;
  }
}

const isSame = (part: string, name: string): boolean =>
  part === name || (/[*?\P{ASCII}]/u.test(part) && matches(part, name));

const step = (open: State['open'], name: string): State['open'] =>
  open.flatMap(({ claim, rest: [part = '', ...rest] }) => (isSame(part, name) ? { claim, rest } : []));

const best = (matching: State['open']): Claim | undefined =>
  (matching.find(({ claim }) => claim.reason === undefined) ?? matching[0])?.claim;
