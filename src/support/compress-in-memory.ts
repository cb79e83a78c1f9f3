// Makes long lists small while they are in memory. Brotli at this quality is about as fast as zstd, and every Node.js has it.
import { brotliCompressSync, constants } from 'node:zlib';

export { brotliDecompressSync as decompressInMemory } from 'node:zlib';

export const compressInMemory = (data: string | Buffer): Buffer =>
  brotliCompressSync(data, { params: { [constants.BROTLI_PARAM_QUALITY]: 1 } });
