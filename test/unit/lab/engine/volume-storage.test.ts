// Which volumes survive the loss of their node.
import { expect, test } from 'vitest';
import { isNetworkStorage } from '../../../../src/lab/engine/volume-storage.ts';

test.for<[string, string | undefined, Record<string, string>, boolean]>([
  ['NFS', undefined, { type: 'nfs', o: 'addr=nas,rw', device: ':/export' }, true],
  ['NFS with a plain path', 'local', { type: 'nfs4', o: 'addr=nas', device: '/export' }, true],
  ['CIFS', 'local', { type: 'cifs', device: '//nas/share' }, true],
  ['another file system of a server', 'local', { type: 'fuse.sshfs', device: 'nas:/export' }, true],
  ['a plugin', 'rclone', {}, true],
  ['a plain volume', '', {}, false],
  ['a directory', 'local', { type: 'none', o: 'rw,bind', device: '/srv/a:b' }, false],
  ['a disk', 'local', { type: 'ext4', device: '/dev/disk/by-path/pci-0000:00:05.0' }, false],
  ['memory', 'local', { type: 'tmpfs', device: 'tmpfs' }, false],
])('tells whether %s is network storage', ([, driver, options, expected]) => {
  expect(isNetworkStorage(driver, options)).toBe(expected);
});
