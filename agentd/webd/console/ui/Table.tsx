// SPDX-License-Identifier: Apache-2.0
// A table that sorts, and shows long lists in parts.
import { useState, type ReactNode } from "react";
import { compare } from "../logic/text";

const PART = 100;

export interface Column<T> {
  title: string;
  cell: (row: T) => ReactNode;
  sort?: (row: T) => string | number;
  /** number: to the right. text: takes the room, and wraps. control: its title is only read aloud. */
  kind?: "number" | "text" | "control";
  /** Left out on a narrow screen. */
  minor?: boolean;
  head?: ReactNode;
}

interface Props<T> {
  label: string;
  rows: T[];
  columns: (Column<T> | false)[];
  id?: (row: T) => string | number;
  empty?: ReactNode;
}

interface Order {
  title?: string;
  sign: number;
}

const classOf = <T,>(column: Column<T>): string => `${column.kind ?? ""} ${column.minor ? "minor" : ""}`;

function sorted<T>(rows: T[], by: Column<T>["sort"], sign: number): T[] {
  const order = (a: string | number, b: string | number): number => (typeof a === "string" ? compare(a, String(b)) : a - Number(b));
  return by ? [...rows].sort((a, b) => sign * order(by(a), by(b))) : rows;
}

function Head<T>({ column, order, setOrder }: { column: Column<T>; order: Order; setOrder: (order: Order) => void }): JSX.Element {
  const { title, kind, sort, head } = column;
  const isChosen = order.title === title;
  const sign = isChosen ? -order.sign : kind === "number" ? -1 : 1;
  return (
    <th className={classOf(column)} aria-sort={isChosen ? (order.sign > 0 ? "ascending" : "descending") : undefined}>
      {sort ? <button onClick={() => setOrder({ title, sign })}>{title}</button> : <span className={kind === "control" ? "spoken" : ""}>{title}</span>}
      {head}
    </th>
  );
}

export function Table<T>({ label, rows, columns: all, id, empty }: Props<T>): JSX.Element {
  const [order, setOrder] = useState<Order>({ sign: 1 });
  const [most, setMost] = useState(PART);
  const columns = all.filter((column) => !!column);
  if (!rows.length) return <>{empty}</>;
  return (
    <div className="table" role="group" aria-label={label} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map((column) => (
              <Head key={column.title} column={column} order={order} setOrder={setOrder} />
            ))}
          </tr>
        </thead>
        <tbody>
          {sorted(rows, columns.find((column) => column.title === order.title)?.sort, order.sign)
            .slice(0, most)
            .map((row, index) => (
              <tr key={id?.(row) ?? index}>
                {columns.map((column) => (
                  <td key={column.title} className={classOf(column)}>
                    {column.cell(row)}
                  </td>
                ))}
              </tr>
            ))}
        </tbody>
      </table>
      {rows.length > most && (
        <button type="button" className="rest" onClick={() => setMost(3 * most)}>
          Show more ({most} of {rows.length})
        </button>
      )}
    </div>
  );
}
