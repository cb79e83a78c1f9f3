// The data disk of a node: an ext4 file system in a sparse file, which a power cut can shut down. It has the node's volumes and bind
// mounts. The engine's own state stays outside, so that a cut tests the application and not Docker.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '../../../support/sha256.ts';

/** Where `node-start.sh` mounts it. */
export const DATA_DISK = '/var/lib/docker/folders';

/** Returns 16 hex digits that identify the data disk in this volume, whose name is unique to one node of one run. */
export const idOfDataDisk = (volume: string): string => sha256(volume).slice(0, 16);

/** @param path of the node's volume, where the command runs */
export function commandToMakeDataDisk(volume: string, path: string): string[] {
  // ext4 derives the ID that statfs reports by XOR of the two halves of its UUID.
  const uuid = idOfDataDisk(volume).replace(/(.{8})(.{4})(.{4})/, '$1-$2-$3-0000-000000000000');
  return ['sh', '-c', readFileSync(join(import.meta.dirname, 'data-disk.sh'), 'utf8'), 'disk', path, uuid];
}
