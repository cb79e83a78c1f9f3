// Makes the embedded lab give way to production on the same machine. The limits are those of the lab's cgroup: `nice` has no effect
// between cgroups, and each container has its own.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { freemem } from 'node:os';
import { dirname, join } from 'node:path';
import type { LabLimits } from './lab.ts';

const ROOT = '/sys/fs/cgroup';
/** By their names in version 1. */
const CONTROLLERS = ['cpu', 'blkio', 'memory'] as const;
type Controller = (typeof CONTROLLERS)[number];
/** Below the lab's cgroup: the processes of drills, and the backup tools that they start outside of the lab's namespaces. */
const DRILLS = 'drills';

/** Of `MemAvailable`. The rest is left for production's file cache and growth. */
const MEMORY_SHARE = 0.75;

const isVersion2 = (): boolean => existsSync(join(ROOT, 'cgroup.controllers'));
const pathOf = (controller: Controller, cgroup: string): string =>
  join(ROOT, isVersion2() ? '' : controller, cgroup);

/** @returns false if the kernel lacks the file or refuses the value */
function set(file: string, value: string | number): boolean {
  try {
    writeFileSync(file, String(value), { flag: 'r+' });
    return true;
  } catch {
    return false;
  }
}

/** @returns false if the hierarchy is missing or read-only */
function create(path: string): boolean {
  try {
    if (existsSync(join(dirname(path), 'cgroup.procs'))) mkdirSync(path, { recursive: true });
    return existsSync(path);
  } catch {
    return false;
  }
}

/**
 * Creates the cgroup of a lab before its engine starts. Its weights are a tenth of the defaults: with the idle class, no drill would finish on
 * a busy machine. It gets no swap space, where it would exceed its limit at the cost of production's disk.
 */
export function limitLab(cgroup: string): LabLimits {
  if (isVersion2())
    for (const name of ['cpu', 'io', 'memory']) set(join(ROOT, 'cgroup.subtree_control'), `+${name}`);
  const write = (controller: Controller, file: string, value: number): boolean =>
    create(pathOf(controller, cgroup)) && set(join(pathOf(controller, cgroup), file), value);
  const bytes = Math.floor(freemem() * MEMORY_SHARE);
  // The kernel has only the files of one cgroup version, and of the I/O schedulers that it was built with.
  write('cpu', 'cpu.weight', 10);
  write('cpu', 'cpu.shares', 102);
  for (const file of ['io.weight', 'io.bfq.weight', 'blkio.bfq.weight']) write('blkio', file, 10);
  write('memory', 'memory.use_hierarchy', 1);
  const isLimited = write('memory', 'memory.max', bytes) || write('memory', 'memory.limit_in_bytes', bytes);
  write('memory', 'memory.swap.max', 0);
  write('memory', 'memory.memsw.limit_in_bytes', bytes);
  return { cgroup, memoryBytes: isLimited ? bytes : undefined };
}

/** Puts a process of this machine, and what it starts from now on, under the limits of the lab. */
export function joinLab({ cgroup }: LabLimits, pid: number): void {
  for (const controller of CONTROLLERS) {
    const path = join(pathOf(controller, cgroup), DRILLS);
    if (create(path)) set(join(path, 'cgroup.procs'), pid);
  }
  set(`/proc/${pid}/oom_score_adj`, 1000);
  // Linux keeps this priority per thread. capsule.sh gives the engine the same one.
  const threads = existsSync(`/proc/${pid}`) ? readdirSync(`/proc/${pid}/task`) : [];
  spawnSync('ionice', ['-c', '2', '-n', '7', '-p', ...threads], { stdio: 'ignore' });
}

/** Moves out what drills have left running, such as a gpg-agent or an ssh master: others may use it, and it would keep the cgroup. */
export function leaveLab(cgroup: string): void {
  for (const controller of CONTROLLERS) {
    const file = join(pathOf(controller, cgroup), DRILLS, 'cgroup.procs');
    const pids = existsSync(file) ? (readFileSync(file, 'utf8').match(/\d+/g) ?? []) : [];
    for (const pid of pids) set(join(pathOf(controller, ''), 'cgroup.procs'), pid);
  }
}
