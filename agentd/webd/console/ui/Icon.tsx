// SPDX-License-Identifier: Apache-2.0
// The icons, as strokes on a grid of 16. Text always stands beside them, or names their button.

const RING = "M8 2a6 6 0 100 12A6 6 0 008 2z";
const PATHS = {
  good: `${RING}M5.5 8.2l1.8 1.8 3.2-3.7`,
  warning: "M8 2.2l6.3 11.3H1.7zM8 6.7v2.8M8 11.5v0",
  bad: "M5.5 2h5L14 5.5v5L10.5 14h-5L2 10.5v-5zM6 6l4 4M10 6l-4 4",
  busy: "M14 8a6 6 0 11-6-6",
  off: "M5 5h6v6H5z",
  paused: "M6 3.5v9M10 3.5v9",
  running: "M8 4.5a3.5 3.5 0 100 7 3.5 3.5 0 000-7z",
  note: `${RING}M8 7.5V11M8 5v0`,
  more: "M3 8h.5M7.75 8h.5M12.5 8h.5",
  close: "M4 4l8 8M12 4l-8 8",
  menu: "M2.5 4h11M2.5 8h11M2.5 12h11",
  search: "M7 2.5a4.5 4.5 0 100 9 4.5 4.5 0 000-9zM10.3 10.3L14 14",
  home: "M8 1.8L14 7v7h-4V9.5H6V14H2V7z",
};

export type IconName = keyof typeof PATHS;

export function Icon({ name }: { name: IconName }): JSX.Element {
  return (
    <svg className={`icon ${name}`} viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
