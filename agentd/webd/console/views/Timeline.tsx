// SPDX-License-Identifier: Apache-2.0
// What has happened: each failure as one story, and all events.
import { useMemo, useState } from "react";
import type { ClusterEvent } from "../api/routes";
import { storiesOf } from "../logic/stories";
import { matches } from "../logic/text";
import { minute } from "../logic/time";
import { useEvents } from "../state/events";
import { useParam } from "../state/place";
import { EventTable, StoryView } from "../ui/events";
import { Filter, Loaded, Page, Search, Section, State } from "../ui/parts";

const SHOWN = 5;

function Failures({ events }: { events: ClusterEvent[] }): JSX.Element {
  const stories = useMemo(() => storiesOf(events), [events]);
  const [most, setMost] = useState(SHOWN);
  return (
    <Section title="Failures">
      {stories.slice(0, most).map((story, index) => (
        <StoryView key={story.first.seq} story={story} isOpen={!index} />
      ))}
      {stories.length > most && (
        <button className="rest" onClick={() => setMost(Infinity)}>
          Show all {stories.length}
        </button>
      )}
      {!stories.length && (
        <p>
          <State is="ok">No host was lost and no guest crashed in this time.</State>
        </p>
      )}
    </Section>
  );
}

export function Timeline(): JSX.Element {
  const answer = useEvents();
  const [search, setSearch] = useParam("search");
  const [severity, setSeverity] = useParam("severity");
  const fits = (event: ClusterEvent): boolean => (!severity || event.severity === severity) && matches(search, event.subject, event.kind, event.text);
  const since = answer.data?.[0] && <span className="quiet">since {minute(answer.data[0].time_us)}</span>;
  const filter = <Filter label="Severity" all="All severities" options={["error", "warning", "info"]} value={severity} set={setSeverity} />;
  return (
    <Page title="Timeline" about={since} tools={answer.loadOlder && <button onClick={answer.loadOlder}>Load older events</button>}>
      <Loaded answer={answer}>
        {(events) => (
          <>
            <Failures events={events} />
            <Section
              title="All events"
              tools={
                <>
                  <Search label="Find an event" value={search} set={setSearch} />
                  {filter}
                </>
              }
            >
              <EventTable events={events.filter(fits)} subjects />
            </Section>
          </>
        )}
      </Loaded>
    </Page>
  );
}
