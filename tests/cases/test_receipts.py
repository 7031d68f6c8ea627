# SPDX-License-Identifier: Apache-2.0
"""The counting notices each way in which a service can break its word."""

from receipts import Receipt, Tally, during, percentile, read, tally

RECEIPTS = [Receipt(0, 1, 1, "a", "1"), Receipt(1, 30, 7, "b", "2")]


def test_what_was_never_acknowledged_does_not_count():
    assert tally(RECEIPTS, [("b", "2"), ("a", "1"), ("c", "3"), ("c", "3")]) == Tally(2, [], [])


def test_what_is_missing_or_altered_is_lost():
    assert tally(RECEIPTS, [("a", "1")]).lost == ["b"]
    assert tally(RECEIPTS, [("a", "2"), ("b", "1")]).lost == ["a", "b"]
    assert tally(RECEIPTS, []).lost == ["a", "b"]


def test_a_second_copy_is_doubled_whatever_it_holds():
    assert tally(RECEIPTS, [("a", "1"), ("a", "1"), ("b", "2"), ("b", "9")]) == Tally(2, [], ["a", "b"])


def test_a_request_that_began_before_a_crash_belongs_to_the_crash():
    assert (during(RECEIPTS, 0, 2), during(RECEIPTS, 2, 40)) == (RECEIPTS[:1], RECEIPTS[1:])


def test_a_percentile_is_a_wait_that_was_seen():
    waits = [Receipt(0, wait, 1, "", "") for wait in range(200, 0, -1)]
    assert [percentile(waits, percent) for percent in (50, 99, 100)] == [100, 198, 200]
    assert percentile(RECEIPTS, 99) == 29


def test_half_a_line_is_no_receipt_yet(tmp_path):
    (tmp_path / "log").write_text('[0, 1, 1, "a", "1"]\n[1, 30')
    assert read(tmp_path / "log") == RECEIPTS[:1]
