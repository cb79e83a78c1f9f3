// What goes on in a swarm while it is copied: a client that creates configs, and things that an administrator does.
import type { Engine } from '../../src/lab/engine/engine.ts';
import { waitUntil } from '../../src/support/poll.ts';
import type { Swarm } from '../../src/lab/swarm/swarm.ts';

/** Names are as long as each other, so that none is the beginning of another. */
const nameOf = (number: number): string => `copied-${String(number).padStart(6, '0')}`;

export class Client {
  /** Names of the configs that the swarm has acknowledged and still has. */
  acknowledged: readonly string[] = [];
  /** How many it has acknowledged in all. */
  count = 0;
  readonly #engine: Engine;
  #next = 0;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Creates a config. @param size of its content, in bytes */
  async write(size: number): Promise<void> {
    const Name = nameOf(this.#next++);
    const Data = Buffer.alloc(size, Name).toString('base64');
    await this.#engine.configs.create({ Name, Data });
    this.acknowledged = [...this.acknowledged, Name];
    this.count++;
  }

  /** Removes all but the newest ones: an engine lists configs with their contents. */
  async prune(): Promise<void> {
    const old = this.acknowledged.slice(0, -10);
    this.acknowledged = this.acknowledged.slice(-10);
    for (const name of old) await this.#engine.configs.remove(name);
  }

  /** Writes until `work` has ended. */
  async during<T>(size: number, pauseMs: number, work: () => Promise<T>): Promise<T> {
    const state = { isOver: false };
    const writing = (async () => {
      while (!state.isOver) {
        // There is no leader for a moment while a key of the swarm is replaced.
        await this.write(size).catch(() => undefined);
        await new Promise((resolve) => setTimeout(resolve, pauseMs));
      }
    })();
    try {
      return await work();
    } finally {
      state.isOver = true;
      await writing;
    }
  }
}

/** Things that may happen while a swarm is copied. */
export const EVENTS = {
  'a root certificate is replaced': async (swarm: Swarm) => {
    await (await swarm.manager()).exec(['docker', 'swarm', 'ca', '--rotate', '--quiet']);
  },
  'the unlock key is replaced': async (swarm: Swarm) => {
    await (await swarm.manager()).exec(['docker', 'swarm', 'unlock-key', '--rotate', '--quiet']);
  },
} as const satisfies Record<string, (swarm: Swarm) => Promise<void>>;

/** Stops a follower, lets the others go on without it, and has it continue: it lags when this returns. */
export async function letLag(swarm: Swarm, name: string, client: Client): Promise<void> {
  const node = swarm.node(name);
  await node.freeze();
  try {
    for (let change = 0; change < 40; change++) await client.write(20_000);
  } finally {
    await node.thaw();
  }
}

export const setSnapshotInterval = (engine: Engine, SnapshotInterval: number): Promise<true> =>
  waitUntil('the snapshot interval', async () => {
    const { Spec, Version } = await engine.swarm.inspect();
    await engine.swarm.update(Version, { ...Spec, Raft: { ...Spec.Raft, SnapshotInterval } });
    return { done: true };
  });
