// Notices when the kernel kills a process of the lab for lack of memory. The cgroups can't tell: version 1 counts a kill only in the
// cgroup of its container, which is removed with it.
import { closeSync, constants, openSync, readFileSync, readSync } from 'node:fs';
import { formatSize } from '../../support/size.ts';
import { type DrillError, labFailure } from '../../support/errors.ts';
import type { LabLimits } from '../lab.ts';

/** Which memory ran out. `other` is no fault of the lab: the process was not in it, or exceeded the limit of its own service. */
export type Shortage = 'lab' | 'machine' | 'other';

const KILL = /\boom-kill:.*?,(?:global_oom|oom_memcg=(?<limited>.*)),task_memcg=(?<victim>.*),task=/;

/** @param record of the kernel's log, since Linux 4.19 @returns undefined if it tells of no kill */
export function findShortage(record: string, cgroup: string): Shortage | undefined {
  const { limited = '', victim } = KILL.exec(record)?.groups ?? {};
  if (victim === undefined) return undefined;
  if (!victim.split('/').includes(cgroup) || limited.includes(`/${cgroup}/`)) return 'other';
  return limited.endsWith(`/${cgroup}`) ? 'lab' : 'machine';
}

const countKills = (): number => Number(/^oom_kill (\d+)$/m.exec(readFileSync('/proc/vmstat', 'utf8'))?.[1]);

export class MemoryKills implements Disposable {
  readonly #limits: LabLimits;
  readonly #buffer = Buffer.alloc(8192);
  #log: number | undefined;
  /** Kills on this machine that were before the start, or that the log shows to be harmless. */
  #excused: number;

  constructor(limits: LabLimits) {
    this.#limits = limits;
    try {
      this.#log = openSync('/dev/kmsg', constants.O_RDONLY | constants.O_NONBLOCK);
    } catch {
      // As in a container. Every kill on the machine counts then.
    }
    this.#readRecords();
    this.#excused = countKills();
  }

  /** Returns the error that stops a drill; undefined if nothing of the lab was killed. */
  find(): DrillError | undefined {
    // In this order, because the kernel logs a kill before it counts it.
    const kills = countKills();
    const shortages = this.#readRecords().flatMap((one) => findShortage(one, this.#limits.cgroup) ?? []);
    const shortage = shortages.find((one) => one !== 'other');
    if (shortage === 'lab')
      return killed(`in the lab, which reached its limit of ${formatSize(this.#limits.memoryBytes ?? 0)}`);
    if (shortage === 'machine') return killed('in the lab');
    this.#excused += shortages.length;
    // The kernel logs the details of only ten kills in five seconds.
    return kills > this.#excused ? killed('on this machine') : undefined;
  }

  [Symbol.dispose](): void {
    if (this.#log !== undefined) closeSync(this.#log);
    this.#log = undefined;
  }

  /** Each read returns one record. EPIPE says that older ones were overwritten, and EAGAIN that there are no more. */
  #readRecords(): string[] {
    const records: string[] = [];
    while (this.#log !== undefined)
      try {
        const length = readSync(this.#log, this.#buffer);
        if (length === 0) break;
        records.push(this.#buffer.toString('latin1', 0, length));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EPIPE') break;
      }
    return records;
  }
}

const killed = (where: string): DrillError =>
  labFailure(`out of memory: the kernel killed a process ${where}`, {
    code: 'killed-for-memory',
    hint: 'Beside an engine that is in use, the lab gets only a part of the available memory. Run the drill with --jobs 1, when more memory is free, or on a spare engine with --engine. This result says nothing about the backup.',
  });
