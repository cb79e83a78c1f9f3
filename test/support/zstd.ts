// zstd for tests, the same on each version of Node.js.
import { Zstd } from '@hpcc-js/wasm-zstd';

const zstd = await Zstd.load();

/** Returns one whole frame. */
export const zstdOf = (data: string | Uint8Array): Buffer => Buffer.from(zstd.compress(Buffer.from(data)));
