// Which paths are devices of the machine. The lab may be on a machine that is in use, and its nodes see that machine's disks and radio sticks.
import { posix } from 'node:path';

/** These have nothing of the machine. scripts/engine.py gets the pattern, so Python has to read it alike. */
export const HARMLESS_DEVICE = /^\/dev\/(?:net\/tun|fuse|null|zero|u?random|shm(?:\/.*)?)$/;

export const isHarmlessDevice = (path: string): boolean => HARMLESS_DEVICE.test(posix.normalize(path));

/** @param source of a bind mount */
export const mountsDevice = (source: string): boolean =>
  /^\/dev(?:\/|$)/.test(posix.normalize(source)) && !isHarmlessDevice(source);

/**
 * What a privileged service gets instead: its capabilities and a writable /proc/sys, which VPN clients and FUSE mounts need. The engine
 * refuses it every device but the usual ones, tun and fuse, even if it makes the device file itself.
 */
export const INSTEAD_OF_PRIVILEGED = {
  cap_add: ['ALL'],
  security_opt: ['apparmor=unconfined', 'seccomp=unconfined', 'systempaths=unconfined'],
  device_cgroup_rules: ['c 10:200 rwm', 'c 10:229 rwm'],
};

export const NOT_PRIVILEGED =
  "has all capabilities, but is not privileged: list it under `allow` to give it the machine's devices";
