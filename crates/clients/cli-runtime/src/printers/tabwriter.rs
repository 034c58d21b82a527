//! tabwriter: aligns columns by padding the cells of adjacent lines to the same width.
//!
//! Models Go's text/tabwriter as kubectl uses it, with elastic tabstops: a column ends at the first
//! line with no cell in it, and the last cell of a line belongs to no column. Invariant: cells are
//! never truncated.

use std::ops::Range;

use crate::text::{Text, TextCursor};

/// A writer that aligns cells into columns.
#[derive(Clone, Debug)]
pub struct TabWriter {
    /// Minimum column width, including padding.
    width_min: usize,
    /// The number of spaces between cells.
    padding: usize,
    /// Column widths from earlier flushes; `None` if widths are not remembered.
    remembered_widths: Option<Vec<usize>>,
    /// Whether cells are joined with tabs instead of aligned.
    is_raw: bool,
    block: Block,
    out: Text,
}

/// Buffered lines. There may be many, so all cells share one text buffer.
#[derive(Clone, Debug, Default)]
struct Block {
    text: Text,
    cells: Vec<Cell>,
    /// For each line, its end index in `cells`.
    lines: Vec<usize>,
}

#[derive(Clone, Copy, Debug)]
struct Cell {
    /// The end offset in the block's text, in bytes.
    end: usize,
    /// The display width, counting one column per character.
    width: usize,
}

impl Block {
    fn cells(&self, line: usize) -> &[Cell] {
        let start = line.checked_sub(1).map_or(0, |before| self.lines[before]);
        &self.cells[start..self.lines[line]]
    }
}

impl TabWriter {
    /// Creates the writer for `kubectl get`: minimum width 6, padding 3. Models
    /// cli-runtime/pkg/printers GetNewTabWriter.
    pub fn table() -> Self {
        Self::new(6, 3)
    }

    /// Creates the writer for `kubectl describe`: no minimum width, padding 2.
    pub fn description() -> Self {
        Self::new(0, 2)
    }

    /// Creates a writer that emits tabs instead of aligning.
    pub fn raw() -> Self {
        Self { is_raw: true, ..Self::new(0, 0) }
    }

    fn new(width_min: usize, padding: usize) -> Self {
        let block = Block::default();
        let out = Text::new();
        Self { width_min, padding, remembered_widths: None, is_raw: false, block, out }
    }

    /// Keeps column widths across flushes, so later output lines up with earlier output.
    #[must_use]
    pub fn with_remembered_widths(self) -> Self {
        Self { remembered_widths: Some(Vec::new()), ..self }
    }

    /// Appends a line of cells.
    pub fn line(&mut self, cells: Vec<Text>) {
        cells.iter().for_each(|cell| self.cell(|text| text.push(cell)));
        self.end_line();
    }

    /// Appends a cell to the current line. `write` appends the cell's content to the buffer.
    pub fn cell(&mut self, write: impl FnOnce(&mut Text)) {
        let Block { text, cells, .. } = &mut self.block;
        let start = text.as_str().len();
        write(text);
        let width = text.as_str()[start..].chars().count();
        cells.push(Cell { end: text.as_str().len(), width });
    }

    pub fn end_line(&mut self) {
        self.block.lines.push(self.block.cells.len());
    }

    /// Aligns and writes the buffered lines, ending all columns.
    pub fn flush(&mut self) {
        let mut block = std::mem::take(&mut self.block);
        let mut text = std::mem::take(&mut block.text).into();
        let lines = 0..block.lines.len();
        if self.is_raw {
            self.join(&block, &mut text);
        } else {
            self.format(&block, &mut text, lines, &mut Vec::new());
        }
    }

    /// Flushes and returns the output so far.
    pub fn take(&mut self) -> Text {
        self.flush();
        std::mem::take(&mut self.out)
    }

    fn join(&mut self, block: &Block, text: &mut TextCursor) {
        for line in 0..block.lines.len() {
            for (at, cell) in block.cells(line).iter().enumerate() {
                self.out.push_str(if at > 0 { "\t" } else { "" });
                text.move_to(cell.end, &mut self.out);
            }
            self.out.push_str("\n");
        }
    }

    /// Writes `lines`, given the `widths` of their leading columns.
    fn format(
        &mut self,
        block: &Block,
        text: &mut TextCursor,
        mut lines: Range<usize>,
        widths: &mut Vec<usize>,
    ) {
        let column = widths.len();
        let has_cell = |line: &usize| block.cells(*line).len() > column + 1;
        while let Some(first) = lines.clone().find(has_cell) {
            self.write(block, text, lines.start..first, widths);
            let end = (first..lines.end).find(|line| !has_cell(line)).unwrap_or(lines.end);
            widths.push(self.width(block, first..end, column));
            self.format(block, text, first..end, widths);
            widths.pop();
            lines.start = end;
        }
        self.write(block, text, lines, widths);
    }

    fn width(&mut self, block: &Block, lines: Range<usize>, column: usize) -> usize {
        let widest = lines.map(|line| block.cells(line)[column].width + self.padding).max();
        let mut width = widest.unwrap_or(0).max(self.width_min);
        if let Some(remembered_widths) = &mut self.remembered_widths {
            if column >= remembered_widths.len() {
                remembered_widths.resize(column + 1, 0);
            }
            width = width.max(remembered_widths[column]);
            remembered_widths[column] = width;
        }
        width
    }

    fn write(
        &mut self,
        block: &Block,
        text: &mut TextCursor,
        lines: Range<usize>,
        widths: &[usize],
    ) {
        for line in lines {
            for (at, cell) in block.cells(line).iter().enumerate() {
                text.move_to(cell.end, &mut self.out);
                if let Some(width) = widths.get(at) {
                    self.out.pad(width - cell.width);
                }
            }
            self.out.push_str("\n");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(mut writer: TabWriter, text: &str, expected: &str) {
        for line in text.lines() {
            writer.line(line.split('\t').map(Text::from).collect());
        }
        assert_eq!(writer.take().to_string(), expected);
    }

    #[test]
    fn table_columns_are_padded() {
        check(
            TabWriter::table(),
            "NAME\tAGE\tLAST\na\t2m\tx\nlonger-name\t\ty",
            "NAME          AGE   LAST\na             2m    x\nlonger-name         y\n",
        );
    }

    #[test]
    fn shorter_line_ends_a_column() {
        check(
            TabWriter::description(),
            "Name:\ta\nLonger Name:\tb\nBlock:\n  x:\t1\n  long:\t2",
            "Name:         a\nLonger Name:  b\nBlock:\n  x:     1\n  long:  2\n",
        );
        check(
            TabWriter::description(),
            "a\tb\tc\nlong\tlonger\td\ne\tf",
            "a     b       c\nlong  longer  d\ne     f\n",
        );
    }

    #[test]
    fn widths_are_remembered() {
        let mut writer = TabWriter::table().with_remembered_widths();
        writer.line(vec!["a-long-name".into(), "x".into()]);
        assert_eq!(writer.take().to_string(), "a-long-name   x\n");
        writer.line(vec!["b".into(), "y".into()]);
        assert_eq!(writer.take().to_string(), "b             y\n");
    }
}
