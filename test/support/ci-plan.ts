// What `ci init` plans for a project that has drills with every tag, and whose drills need nothing.
import { findJobNeeds } from '../../src/records/nights/ci/job-needs.ts';
import { type CiJob, NIGHTLY, WEEKLY } from '../../src/records/nights/ci/job-plan.ts';

const needs = await findJobNeeds([], '.');

export const PLAN: CiJob = {
  schedules: [NIGHTLY, WEEKLY],
  schedulesSmoke: false,
  needs,
  smoke: { names: ['example'], needs },
  notify: [],
};
