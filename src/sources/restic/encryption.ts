// Decrypts the files of a restic repository, for what restic does not print.
// The format: https://restic.readthedocs.io/en/stable/100_references.html#design
import { createDecipheriv } from 'node:crypto';

/** In bytes: a file is a nonce, the encrypted text, and a MAC. */
const [NONCE, MAC] = [16, 16];

/** @param printed by `restic cat masterkey` */
export const parseMasterKey = (printed: string): Buffer =>
  Buffer.from((JSON.parse(printed) as { encrypt: string }).encrypt, 'base64');

/** Does not check the MAC, so use it only for what restic has read before. */
export const decrypt = (sealed: Buffer, key: Buffer): Buffer =>
  createDecipheriv('aes-256-ctr', key, sealed.subarray(0, NONCE)).update(sealed.subarray(NONCE, -MAC));
