// A line of what `doctor` finds.
import type { PlaceHere } from '../../support/space/places.ts';

export interface DoctorRow {
  readonly subject: string;
  /** `can't`: no drill can run. `unproven`: drills run, but can't prove this. */
  readonly state: 'ok' | "can't" | 'unproven';
  readonly detail: string;
  readonly fix?: string;
}

export const ok = (subject: string, detail: string): DoctorRow => ({ subject, state: 'ok', detail });
export const impossible = (subject: string, detail: string, fix: string): DoctorRow => ({
  subject,
  state: "can't",
  detail,
  fix,
});

/** Returns no row if the place can't be measured. @param needed bytes @param fix what makes room */
export function diskRows(place: PlaceHere, needed: number, fix = place.advice): DoctorRow[] {
  const space = place.read();
  if (!space) return [];
  const free = space.bavail * space.bsize;
  const detail = `${gigabytes(free)} free for ${place.path}, ${gigabytes(needed)} needed`;
  return [free >= needed ? ok('disk', detail) : impossible('disk', detail, fix)];
}

const gigabytes = (bytes: number): string => `${(bytes / 1e9).toFixed(1)} GB`;
