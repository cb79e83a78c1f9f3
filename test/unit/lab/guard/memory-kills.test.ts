import { expect, test } from 'vitest';
import { findShortage } from '../../../../src/lab/guard/memory-kills.ts';

const LAB = 'swarm-drill-812-0a1b2c';
const kill = (limit: string, victim: string): string =>
  `6,701,8123456,-;oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),cpuset=4f,mems_allowed=0,${limit},task_memcg=${victim},task=postgres,pid=901,uid=999\n`;

test.for([
  ['at the limit of the lab', kill(`oom_memcg=/${LAB}`, `/${LAB}/9c/docker/4f`), 'lab'],
  ['in the lab, on a full machine', kill('global_oom', `/${LAB}/engine`), 'machine'],
  ['in the lab, in a full CI container', kill('oom_memcg=/docker/7e', `/docker/7e/${LAB}/9c`), 'machine'],
  ['at the limit of a service', kill(`oom_memcg=/${LAB}/9c/docker/4f`, `/${LAB}/9c/docker/4f`), 'other'],
  ['in production', kill('global_oom', '/system.slice/docker-4f.scope'), 'other'],
  ['in another lab', kill(`oom_memcg=/${LAB}3`, `/${LAB}3/engine`), 'other'],
  ['that is none', '3,702,8123457,-;Memory cgroup out of memory: Killed process 901 (postgres)\n', undefined],
] as const)('finds the cause of a kill %s', ([, record, shortage]) => {
  expect(findShortage(record, LAB)).toBe(shortage);
});
