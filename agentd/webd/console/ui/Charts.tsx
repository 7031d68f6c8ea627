// SPDX-License-Identifier: Apache-2.0
// The history of a guest's, host's or pool's load.
import { useEffect, useState } from "react";
import { request, type Schemas } from "../api/routes";
import { bytes, percent } from "../logic/text";
import { minute } from "../logic/time";
import { useParam } from "../state/place";
import { useQuery, useSteady } from "../state/store";
import { Callout, Filter, Section } from "./parts";

type Series = Schemas["History"]["series"][0];

interface Subject {
  title: string;
  /** Metric and its name; the second line is dashed. */
  lines: Record<string, string>;
  text: (value: number) => string;
  /** The scale is this, doubled until all values fit. */
  least: number;
}

const POINTS = 120;
const HOURS: Record<string, number> = { "Last day": 24, "Last week": 168, "Last month": 720, "Last year": 8760 };
const rate = (value: number): string => `${bytes(value)}/s`;

const loadOf = (cpus: number): Subject[] => [
  { title: "CPU", lines: { cpu_us_per_s: "used", cpu_wait_us_per_s: "waiting" }, text: (us) => percent(us / 1e6 / cpus), least: cpus * 1e6 },
  { title: "Memory", lines: { resident_bytes: "used on the host" }, text: bytes, least: 1 << 26 },
  { title: "Disk", lines: { disk_read_bytes_per_s: "read", disk_written_bytes_per_s: "written" }, text: rate, least: 1 << 16 },
  { title: "Network", lines: { net_received_bytes_per_s: "in", net_sent_bytes_per_s: "out" }, text: rate, least: 1 << 13 },
];
const SPACE: Subject[] = [{ title: "Space", lines: { used_bytes: "used", total_bytes: "size" }, text: bytes, least: 1 << 30 }];

/** Each value is a step of width 1, so a single one shows too. A gap stays a gap. */
function pathOf(values: (number | null)[], top: number): string {
  return values.map((value, x) => (value === null ? "" : `${typeof values[x - 1] === "number" ? "L" : "M"}${x} ${100 - (100 * value) / top}h1`)).join("");
}

function Chart({ subject, series }: { subject: Subject; series?: Series }): JSX.Element {
  const [pointed, setPointed] = useState<number>();
  const lines = Object.entries(subject.lines).map(([metric, name]) => ({ name, values: series?.metrics[metric]?.values ?? [] }));
  const width = lines[0]?.values.length || 1;
  const peak = Math.max(0, ...lines.flatMap((line) => line.values.map(Number)));
  const top = subject.least * 2 ** Math.ceil(Math.log2(Math.max(peak / subject.least / 1.02, 1)));
  const at = pointed ?? lines[0]?.values.findLastIndex((value) => value !== null) ?? -1;
  const timeAt = (x: number): string => (series ? minute(series.since_us + x * series.step_s * 1e6) : "");
  const textOf = (value?: number | null): string => (typeof value === "number" ? subject.text(value) : "–");
  return (
    <figure className="chart">
      <figcaption>
        <b>{subject.title}</b>
        {lines.map(({ name, values }) => (
          <span key={name}>
            {name} {textOf(values[at])}
          </span>
        ))}
      </figcaption>
      <small className="top">{series && (at < 0 ? "No measurements in this period" : subject.text(top))}</small>
      <svg
        viewBox={`0 0 ${width} 100`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`${subject.title}: at most ${subject.text(peak)}`}
        onPointerMove={(event) => setPointed(Math.floor((width * event.nativeEvent.offsetX) / (event.currentTarget.clientWidth + 1)))}
        onPointerLeave={() => setPointed(undefined)}
      >
        <path className="grid" d={`M0 0H${width}M0 50H${width}M0 100H${width}${pointed === undefined ? "" : `M${pointed + 0.5} 0V100`}`} />
        {lines.map(({ name, values }) => (
          <path key={name} d={pathOf(values, top)} />
        ))}
      </svg>
      <small className="axis">
        <span>{timeAt(0)}</span>
        <span>{pointed === undefined ? "now" : timeAt(pointed)}</span>
      </small>
    </figure>
  );
}

const thisMinute = (): number => Math.floor(Date.now() / 60_000);

export function Charts({ kind, name, cpus = 1 }: { kind: "guest" | "node" | "pool"; name: string; cpus?: number }): JSX.Element {
  const [range, setRange] = useParam("range");
  const [now, setNow] = useState(thisMinute);
  useEffect(() => {
    const timer = setInterval(() => setNow(thisMinute), 10_000);
    return () => clearInterval(timer);
  }, []);
  const period = { since_us: (now - 60 * (HOURS[range] ?? 1)) * 60e6, points: POINTS };
  const asked = kind === "guest" ? request("guest_top", { name, ...period }) : request("top", { kind, match: name, ...period });
  const { data, error } = useSteady(useQuery<"top" | "guest_top">(asked, { gapMs: 60_000, everyMs: 60_000 }));
  const problem = error?.message ?? data?.problem;
  const filter = <Filter label="Period" all="Last hour" options={Object.keys(HOURS)} value={range} set={setRange} />;
  return (
    <Section title={kind === "pool" ? `Use of ${name}` : "Load"} tools={filter}>
      <div className="charts">
        {(kind === "pool" ? SPACE : loadOf(cpus || 1)).map((one) => (
          <Chart key={one.title} subject={one} series={data?.series[0]} />
        ))}
      </div>
      {problem && <Callout kind="warning">{problem}</Callout>}
    </Section>
  );
}
