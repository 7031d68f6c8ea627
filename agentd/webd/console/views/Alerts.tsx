// SPDX-License-Identifier: Apache-2.0
// The alarms that stand now, and who is told of failures.
import { send } from "../api/client";
import { settings } from "../api/command";
import { request, type Request, type Schemas } from "../api/routes";
import { useCluster } from "../state/cluster";
import { useQuery } from "../state/store";
import { action, Button, menuColumn, type Actions } from "../ui/actions";
import { Input, NameInput, Row, Select, type Values } from "../ui/fields";
import { Form } from "../ui/Form";
import { AsRoot, Empty, Loaded, Page, Section, Sentence, State, Together } from "../ui/parts";
import { Table } from "../ui/Table";

/** A webhook's URL is a secret, so the command reads it from a file. */
function requestOf({ needed, text }: Values): Request {
  const [name, program, params] = [needed("name"), needed("program"), { to: text("to"), url: text("url") }];
  return { ...request("alert_set", { name }, { program, params }), words: [name, program, ...settings({ ...params, url: params.url && "@url.txt" })] };
}

async function checkNew(values: Values): Promise<void> {
  if ((await send(request("alert_list"))).some((one) => one.name === values.needed("name"))) throw new Error("A recipient has this name already.");
}

export const newRecipient = action(
  "New alert recipient",
  "alert_set",
  <Form title="New alert recipient" verb="Add" requests={requestOf} before={checkNew}>
    {(values) => (
      <>
        <Row>
          <NameInput />
          <Select label="By" name="program" options={["mail", "webhook"]} />
        </Row>
        {values.text("program") === "webhook" ? (
          <>
            <Input label="URL" name="url" type="url" required />
            <AsRoot to="allow its server first" command="domus allow add https://SERVER/" />
          </>
        ) : (
          <Input key="to" label="Mail addresses" name="to" required hint="Each host needs a sendmail, such as that of postfix or msmtp-mta." />
        )}
      </>
    )}
  </Form>,
);

function recipientActions({ name }: Schemas["Recipient"]): Actions {
  return [
    action(
      "Send a test",
      "alert_test",
      <Form title={`Send a test alert to ${name}`} verb="Send" requests={request("alert_test", { name })}>
        <p>It takes the way of a real alert.</p>
      </Form>,
    ),
    action(
      "Remove",
      "alert_remove",
      <Form
        title={`Remove the recipient ${name}`}
        verb="Remove"
        requests={request("alert_remove", { name })}
        loses={{ name, what: "Its settings and its waiting alerts are lost, and it hears of no more failures." }}
      />,
    ),
  ];
}

export function Alerts(): JSX.Element {
  const [cluster, recipients] = [useCluster(), useQuery(request("alert_list"))];
  return (
    <Page title="Alerts" tools={<Button does={newRecipient} main />}>
      <Together answers={[cluster, recipients]}>
        <Section title="Alarms">
          <Loaded answer={cluster}>
            {({ alarms }) => (
              <ul className="concerns">
                {alarms.map((text) => (
                  <li key={text}>
                    <State is="warning">
                      <Sentence text={text} />
                    </State>
                  </li>
                ))}
                {!alarms.length && (
                  <li>
                    <State is="ok">
                      There is no alarm now. Failures of hosts and guests are in the <a href="/timeline">timeline</a>.
                    </State>
                  </li>
                )}
              </ul>
            )}
          </Loaded>
        </Section>
        <Section title="Recipients">
          <Loaded answer={recipients}>
            {(all) => (
              <Table
                label="Recipients"
                rows={all}
                columns={[
                  { title: "Name", cell: (one) => one.name },
                  { title: "By", cell: (one) => one.program },
                  { title: "Delivery", kind: "text", cell: (one) => <State is={one.failed ? "failed" : "ok"}>{one.failed ?? "no failure"}</State> },
                  { title: "Waiting", kind: "number", minor: true, cell: (one) => one.waiting },
                  menuColumn((one) => one.name, recipientActions),
                ]}
                empty={
                  <Empty title="Nobody is told of failures">
                    <p>A recipient gets a mail or a webhook when a host, a guest or a backup fails.</p>
                  </Empty>
                }
              />
            )}
          </Loaded>
        </Section>
      </Together>
    </Page>
  );
}
