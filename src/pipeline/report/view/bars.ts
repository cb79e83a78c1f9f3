// A small bar chart of the last values of something, as bars.mustache draws it.

export const MOST_BARS = 14;
const STEP = 6;
const HEIGHT = 20;

export type Bar = ReturnType<typeof drawBars>[number];

/** The bars start at zero, so that ordinary growth does not look like a jump. @param values oldest first, at most `MOST_BARS` */
export function drawBars(values: readonly number[]) {
  const most = Math.max(...values) || 1;
  return values.map((value, index) => {
    const height = Math.max(1, Math.round((HEIGHT * value) / most));
    return { x: index * STEP, y: HEIGHT - height, height, tone: index === values.length - 1 ? 'last' : '' };
  });
}
