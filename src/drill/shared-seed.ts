// The folder through which the failures of one drill file share a seeded application. Each has a process of its own.
import { existsSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { DrillError } from '../support/errors.ts';
import { takeLock } from '../support/lock.mjs';
import { currentSignal, step } from '../support/trace.ts';
import { writeAtomically } from '../support/write-file.ts';

/** What the runner passes to the process of a drill. */
export interface SeedFolder {
  /** The run removes it. */
  readonly path: string;
  /** For `secretDigest`, so that the drills can compare the accounts of their databases. */
  readonly key: string;
  /** Why this drill has to seed, even if there is a copy. */
  readonly reasonToSeed?: ReasonToSeed | undefined;
}

/** Why the first attempt of a drill is followed by one with its own seed. */
export interface ReasonToSeed {
  readonly text: string;
  /** Whether that attempt found a fault which the backup job did not report itself. */
  readonly isSilentFault: boolean;
}

/** Without a reason, seeding was too quick for a copy. */
export type Decision = { readonly isShared: true } | { readonly isShared: false; readonly reason?: string };

/** The code of the error that ends a drill which could not make or use the copy. */
export const NOT_SHARED = 'seed-not-shared';

export class SharedSeed {
  /** Whether the drill has made or used the copy. Unless it recovers, the runner then repeats it with its own seed. */
  isInvolved = false;
  /** The directory of the copy. */
  readonly copy: string;
  readonly #folder: SeedFolder;

  constructor(folder: SeedFolder) {
    this.#folder = folder;
    this.copy = join(folder.path, 'copy');
  }

  /** Undefined until the first drill has seeded. */
  get decision(): Decision | undefined {
    const { path, reasonToSeed } = this.#folder;
    if (reasonToSeed !== undefined) return { isShared: false, reason: reasonToSeed.text };
    const file = join(path, 'decision.json');
    return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Decision) : undefined;
  }

  decide(decision: Decision): Promise<void> {
    return writeAtomically(join(this.#folder.path, 'decision.json'), JSON.stringify(decision));
  }

  /** @throws DrillError that makes the drill inconclusive if its first attempt found a fault: the copy may not have been the cause */
  requireNoEarlierFault(): void {
    const { reasonToSeed } = this.#folder;
    if (!reasonToSeed?.isSilentFault) return;
    throw new DrillError(`its checks pass with its own seed, but ${reasonToSeed.text}`, {
      code: 'attempts-differ',
      hint: 'The fault is intermittent, or the backup depends on what a service has in memory and loses at a restart. Look for both in the backup job. A failure that runs alone has its own seed.',
    });
  }

  /** Waits while another drill seeds. If there is still no decision then, the caller seeds, and the others wait until it disposes of the result. */
  async takeTurn(): Promise<Disposable> {
    const lock = await step(
      'wait for the failure that seeds the application',
      () => takeLock(this.#folder.path, { signal: currentSignal() }),
      { harness: true },
    );
    // The last holder may have been killed while it copied.
    if (!this.decision) await rm(this.copy, { recursive: true, force: true });
    return { [Symbol.dispose]: () => void lock.close() };
  }
}
