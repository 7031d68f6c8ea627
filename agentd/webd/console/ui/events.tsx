// SPDX-License-Identifier: Apache-2.0
// Events as a table, and failures as stories.
import type { Schemas } from "../api/routes";
import type { Story } from "../logic/stories";
import { listed } from "../logic/text";
import { clock, duration, moment } from "../logic/time";
import { Empty, Sentence, State } from "./parts";
import { Table } from "./Table";

/** They are given the oldest first, and shown the newest first. */
export function EventTable({ events, subjects }: { events: Schemas["Reason"][]; subjects?: boolean }): JSX.Element {
  return (
    <Table
      label="Events"
      rows={[...events].reverse()}
      empty={<Empty title="No such events" />}
      columns={[
        {
          title: "Time",
          cell: (event) => (
            <span className="quiet">
              <span className="minor">{moment(event.time_us).slice(0, 11)}</span>
              {clock(event.time_us)}
            </span>
          ),
        },
        {
          title: "What happened",
          kind: "text",
          cell: (event) => (
            <>
              {subjects && <b>{event.subject} </b>}
              <Sentence text={event.text} />
              {!!event.count && ` (${event.count} times)`}
            </>
          ),
        },
        events.some((event) => event.severity !== "info") && {
          title: "Severity",
          minor: true,
          cell: (event) => event.severity !== "info" && <State is={event.severity} />,
        },
      ]}
    />
  );
}

function summaryOf({ first, guests }: Story): string {
  const names = (...kinds: (string | undefined)[]): string[] => [...guests].filter(([, end]) => kinds.includes(end?.kind)).map(([name]) => name);
  const [down, restarted, kept] = [names(undefined), names("guest.started"), names("guest.node-back")];
  const stopped = [...guests.keys()].filter((name) => ![...down, ...restarted, ...kept].includes(name));
  const lastUs = Math.max(...restarted.map((name) => guests.get(name)?.time_us ?? 0));
  return (
    [
      restarted.length && `${listed(restarted)} ran again ${duration((lastUs - first.time_us) / 1000)} after the failure was noticed.`,
      kept.length && `${listed(kept)} stayed on the host, which came back.`,
      stopped.length && `${listed(stopped)} stayed stopped.`,
      down.length && `Still down: ${listed(down)}.`,
    ]
      .filter(Boolean)
      .join(" ") || "No guest ran there."
  );
}

export function StoryView({ story, isOpen }: { story: Story; isOpen: boolean }): JSX.Element {
  const { first, steps } = story;
  return (
    <details className="story" open={isOpen}>
      <summary>
        <b>{story.title}</b> <span className="quiet">{moment(first.time_us)}</span>
        <p>{summaryOf(story)}</p>
      </summary>
      <ol>
        {steps.map(({ label, event }, index) => (
          <li key={event.seq}>
            <span className="quiet">{index ? `+ ${duration((event.time_us - (steps[index - 1]?.event.time_us ?? 0)) / 1000)}` : clock(event.time_us)}</span>
            <State is={label} />
            <span>
              <b>{event.subject}</b> <Sentence text={event.text.replace(`${event.state}: `, "")} />
            </span>
          </li>
        ))}
      </ol>
    </details>
  );
}
