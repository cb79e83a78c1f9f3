// Recognises task errors that waiting does not solve, because something is missing that the swarm won't create.
import { type Seconds, monotonic, seconds } from '../../../support/clock.ts';
import type { MissingTasks } from './convergence.ts';
import { scaled } from '../../../support/timeout-scale.ts';

/** From moby (`daemon/volumes_unix.go`, `daemon/images`). */
const REJECTIONS = [/bind source path does not exist/, /no such image/i];

/** From swarmkit's scheduler (`manager/scheduler/filter.go`): the filters whose result does not depend on other tasks or returning nodes. */
const UNSUITABLE = [
  'scheduling constraints not satisfied',
  'unsupported platform',
  'missing plugin',
  'max replicas per node limit exceed',
];

/**
 * Only errors that last this long count. An operator may be about to set a label, and nodes report their plugins only every 20 s
 * (`nodeUpdatePeriod` in swarmkit's `agent/agent.go`).
 */
const PATIENCE = seconds(30);

export function isPermanent(error: string): boolean {
  if (REJECTIONS.some((pattern) => pattern.test(error))) return true;
  const [, explanation] = /^no suitable node \((.*)\)$/s.exec(error) ?? [];
  return (
    explanation !== undefined &&
    explanation.split(';').every((part) => UNSUITABLE.some((known) => part.trim().startsWith(known)))
  );
}

/** Remembers the errors seen during one wait for services. */
export function permanentErrors(patience: Seconds = scaled(PATIENCE)) {
  /** By service. `first` is the first task with the error, which may have failed before the wait. */
  const sightings = new Map<string, { error: string; since: number; first: string }>();
  /** Returns whether waiting for the service has become pointless. Call it at every look. */
  return (service: string, missing: MissingTasks | undefined): boolean => {
    const { ID = '', Status } = missing?.task ?? {};
    const error = Status?.Err ?? '';
    if (!missing || !Status || !(missing.isGivenUp || isPermanent(error))) {
      sightings.delete(service);
      return false;
    }
    const known = sightings.get(service);
    const sighting = known?.error === error ? known : { error, since: monotonic(), first: ID };
    sightings.set(service, sighting);
    // A task that failed before the wait says nothing about the one that is starting.
    const isOld =
      ID === sighting.first && Status.State !== 'pending' && missing.isStarting && !missing.isGivenUp;
    return !isOld && monotonic() - sighting.since >= patience;
  };
}
