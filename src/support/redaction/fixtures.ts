// A drill that only handles fixtures hides its secrets, and nothing else. Each drill has a process of its own.
let isShowing = false;

export const showsFixtures = (): boolean => isShowing;

export function showFixtures(isOn: boolean): void {
  isShowing = isOn;
}
