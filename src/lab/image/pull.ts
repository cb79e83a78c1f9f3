// Pulls images through an engine, which says for each layer how much has arrived.
import type { Engine, ProgressLine } from '../engine/engine.ts';
import { makeOurs } from '../uses.ts';
import { type Arrived, type ArrivalLimits, watchArrivals } from './arrivals.ts';
import { requireOnline } from '../named/offline.ts';

type PullOptions = ArrivalLimits & { readonly platform?: string | undefined };

/** The image goes when no run has used it for some days. @throws as `pullToStay` */
export async function pullThrough(
  engine: Engine,
  reference: string,
  options: PullOptions = {},
): Promise<void> {
  requireOnline();
  await makeOurs(engine, reference, () => pullToStay(engine, reference, options));
}

/** The image is the user's then. @throws EngineError with the registry's reason; DrillError `stalled` */
export async function pullToStay(
  engine: Engine,
  reference: string,
  { platform, ...limits }: PullOptions = {},
): Promise<void> {
  requireOnline();
  await watchArrivals(
    `pulling ${reference}`,
    async ({ signal, report }) => {
      const layers = new Layers();
      await engine.images.pull(reference, { signal, platform, onLine: (line) => report(layers.add(line)) });
    },
    limits,
  );
}

interface Layer {
  readonly status: string;
  readonly bytes: number;
  readonly total?: number | undefined;
}

const UNPACKING = /^(Extracting|Verifying Checksum)/;
/** Everything that is to arrive of the layer has. */
const HAS_ARRIVED = /^(Extracting|Verifying Checksum|Download complete|Pull complete|Already exists)/;

class Layers {
  readonly #layers = new Map<string, Layer>();

  add({ id = '', status = '', progressDetail: { current, total } = {} }: ProgressLine): Arrived {
    const before = this.#layers.get(id);
    // Unpacking counts from 0 again. The line about the image as a whole has no size.
    const bytes = HAS_ARRIVED.test(status) ? (before?.total ?? before?.bytes ?? 0) : (current ?? 0);
    if (current !== undefined || before || /^(Pulling fs layer|Waiting)/.test(status))
      this.#layers.set(id, { status, bytes, total: before?.total ?? (total || undefined) });
    const all = [...this.#layers.values()];
    const sum = (of: (layer: Layer) => number): number => all.map(of).reduce((one, other) => one + other, 0);
    const isKnown = all.every((layer) => layer.total !== undefined || HAS_ARRIVED.test(layer.status));
    return {
      bytes: sum((layer) => layer.bytes),
      total: isKnown ? sum((layer) => layer.total ?? layer.bytes) : undefined,
      isUnpacking:
        all.some((layer) => UNPACKING.test(layer.status)) ||
        (all.length > 0 && all.every((layer) => HAS_ARRIVED.test(layer.status))),
    };
  }
}
